// Package certs reads the key stores and trust stores of Java programs: PKCS12, Java's own JKS, or PEM. Like Java, it
// detects the format from the content, and ignores file names and settings.
//
// The package holds pure functions. Their errors contain no secret. They also contain no names of settings, because
// these differ between programs. Callers can add the name by checking for [ErrStorePassword], [ErrKeyPassword] and
// [ErrKeyEncrypted].
package certs

package apache

// Locale is the environment variable that lets a JVM open every path. Without a UTF-8 locale, or if the locale is not installed,
// a JVM reads each letter beyond ASCII as a question mark.
const Locale = "LC_ALL=C.UTF-8"

// Package record contains the records of the metadata log of KRaft clusters, and their binary form.
//
// Each record is a struct, and its tags describe the versions: [Append] encodes it, [Decode] decodes it. A record of
// this package has no behaviour; package image applies records. Control records belong to the quorum: they are in
// batches of their own, and have a key as well ([AppendControl], [DecodeControl]).
//
// A value that Apache's schema calls "unchanged" is nil here, so that a zero struct changes nothing.
//
// Layout of a record's value, in the flexible encoding of KIP-482:
//
//	uvarint 1 (frame version) | uvarint type | uvarint version | fields | tagged fields
//
// Source: the schemas in common/metadata of kafka-metadata-4.4.0.jar and in common/message of kafka-clients-4.4.0.jar.
//
// All functions are safe for concurrent use.
package record

// Package authorizer decides which operations a user may perform, as Apache's AclAuthorizer does: by the access control
// lists of resources, the list of super users, and a default for resources without a list.
//
// [Rules] is an immutable set of lists with pure functions to query it. The broker asks the current Rules before it
// serves a request, and creates the next ones with [Rules.With] when a znode under /kafka-acl or /kafka-acl-extended
// changes. [Filter] selects entries for DescribeAcls and DeleteAcls. [Encode], [Decode] and the paths define the form
// in ZooKeeper.
//
// Nothing here blocks, and everything is safe for concurrent use.
//
// Sources: KIP-11, KIP-290, KIP-430, KIP-679; kafka.security.authorizer.AclAuthorizer on Kafka's 3.9 branch.
package authorizer

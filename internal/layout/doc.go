// Package layout names the znodes of a Kafka cluster in ZooKeeper mode and defines the JSON in them.
//
// Brokers and the controller write these znodes, and the console reads them. All three use this package, so each path
// and field is defined once. Encoding follows Kafka 3.9. Decoding accepts every version since 0.9: unknown fields are
// ignored, and missing ones keep their zero value.
//
// The package holds values and pure functions; it never connects to ZooKeeper.
//
// Source: kafka/zk/ZkData.scala on Kafka's 3.9 branch.
package layout

// Package ensemble talks to the servers of a ZooKeeper ensemble: to all of them together as a client, and to each one
// by four-letter words or its admin server.
//
// [Connect] opens a session for the packages watch and znodes. [Prober] asks one server about itself ([Server]) and
// about its clients ([Connection], [Dump]). A server's configuration may forbid some answers; [NotAllowedError] then
// names the setting that would allow them.
//
// A Prober is safe for concurrent use; everything it returns is a value.
package ensemble

# Errors that client libraries handle differently. The proxy causes them, the cluster itself is well. What matters here is in the lines below the table.
drill: errors that some client libraries survive, and others do not
topics: {rehearsal: {replication: 3, min.insync.replicas: 2}}
clients: {writer: {produce: rehearsal}, reader: {consume: rehearsal}}
restart: on-failure                                                                                                  # with --run: exiting after a fatal error is right
cases:
  writes are refused for 5 s:         {do: [fail produce --error NOT_ENOUGH_REPLICAS --for 5s, wait 7s]}             # does the application get the errors, or wait?
  connections end after a write:      {do: [fail produce --after --times 3, wait 5s]}                                # are the records written twice?
  the offset of a consumer is gone:   {do: [fail fetch --error OFFSET_OUT_OF_RANGE --once, wait 5s]}                 # are records skipped, or read again?
  a producer is fenced:               {do: [fail produce --error INVALID_PRODUCER_EPOCH --once, wait 5s]}            # does it ever write again?

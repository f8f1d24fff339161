/** The settings of a topic. The brokers' defaults apply to missing ones. */
export interface TopicOptions {
  partitions?: number
  replicationFactor?: number
  configs?: Record<string, string>
}

/**
 * A running cluster. It ends with this process at the latest, even after SIGKILL.
 * Nodes are named as in kdrill's commands: broker-1, registry-1, or a role such as leader:orders/0.
 */
export interface Cluster {
  /** The name for kdrill --cluster. */
  readonly name: string
  readonly bootstrapServers: string
  readonly schemaRegistryUrl: string
  readonly api: string
  /** A command for a shell that opens the console on this cluster. */
  readonly consoleCommand: string

  /** Creates a topic unless it exists with these settings, and waits until its partitions have leaders. */
  createTopic(name: string, options?: TopicOptions): Promise<void>
  deleteTopic(name: string): Promise<void>
  /** Runs a command of kdrill for nodes, such as fault('starve', 'broker-1', '10%'), and returns their names. */
  fault(verb: string, ...args: string[]): Promise<string[]>
  /** Ends nodes with SIGKILL. */
  kill(...nodes: string[]): Promise<string[]>
  /** Ends nodes with a controlled shutdown. */
  stop(...nodes: string[]): Promise<string[]>
  /** Halts nodes with SIGSTOP. */
  pause(...nodes: string[]): Promise<string[]>
  /** Restarts nodes, one at a time. */
  restart(...nodes: string[]): Promise<string[]>
  /**
   * Causes a fault for clients, with the arguments of "kdrill fail": fail('produce', '--silent', '--once').
   * If it hits no request, {@link test} fails, or else {@link close}.
   */
  fail(...args: string[]): Promise<void>
  /** Returns the number of requests that each fault of {@link fail} has hit, in the order of the calls in this test. */
  hits(): Promise<number[]>
  /** Heals all faults, and deletes all topics, groups and schemas. */
  clean(): Promise<void>
  /** Undoes the faults of nodes. Without nodes, it undoes all faults, and waits until the cluster has recovered. */
  heal(...nodes: string[]): Promise<void>
  /** Waits until all nodes serve and all replicas are in sync. The default timeout is a minute. */
  waitUntilHealthy(timeoutMs?: number): Promise<void>
  /** Describes the faults and the waits of clients since a value of Date.now(), or since the start. */
  report(sinceMs?: number): Promise<string>
  /** Runs the body of a test, prints the report if it fails, and then heals all faults. */
  test(body: (kafka: Cluster) => unknown): Promise<void>
  /** Deletes the cluster, and waits until its processes have ended. */
  close(): Promise<void>
}

/** Starts a cluster. flags are those of "kdrill serve", such as '--brokers=1'. */
export function start(...flags: string[]): Promise<Cluster>

/**
 * Returns a test function for node:test, Jest or Vitest that runs body as {@link Cluster.test} does.
 * The tests of a file share a cluster if they have the same flags.
 */
export function withKafka(body: (kafka: Cluster) => unknown, ...flags: string[]): () => Promise<void>

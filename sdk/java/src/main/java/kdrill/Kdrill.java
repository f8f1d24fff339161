package kdrill;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.URLEncoder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * A running Kafka cluster with a schema registry. It ends with this JVM at the latest, even after SIGKILL.
 *
 * <p>Nodes are named as in kdrill's commands: broker-1, registry-1, or a role such as leader:orders/0.
 * Methods throw {@link KdrillException} if the cluster refuses a request.
 */
public final class Kdrill implements AutoCloseable {
    private final Process process;
    private final String ready;
    private volatile Instant testBegan = Instant.EPOCH;
    private volatile Runnable createProvidedTopics = () -> {};

    private Kdrill(Process process, String ready) {
        this.process = process;
        this.ready = ready;
    }

    /** Starts a cluster. The flags are those of "kdrill serve", such as "--brokers=1". */
    public static Kdrill start(String... flags) {
        Process process = Program.serve(flags);
        try {
            String line = process.inputReader(UTF_8).readLine();
            if (line == null || !line.startsWith("{")) {
                throw new KdrillException(Program.path() + " did not start a cluster: " + end(process));
            }
            return new Kdrill(process, line);
        } catch (IOException e) {
            throw new KdrillException("cannot read the output of kdrill serve", e);
        }
    }

    /** Waits until the process has ended, and returns its standard error. */
    private static String end(Process process) throws IOException {
        process.getOutputStream().close();
        String errors = new String(process.getErrorStream().readAllBytes(), UTF_8).strip();
        process.onExit().join();
        return errors;
    }

    /** Deletes the cluster, and waits until its processes have ended. Then it throws if a fault has hit no request. */
    @Override
    public void close() {
        List<String> untested = takeUntested();
        try {
            String errors = end(process);
            if (process.exitValue() != 0) {
                throw new KdrillException("kdrill serve ended with status " + process.exitValue() + ": " + errors);
            }
        } catch (IOException e) {
            throw new KdrillException("cannot end cluster " + getName(), e);
        }
        if (!untested.isEmpty()) {
            throw new KdrillException(String.join("\n", untested));
        }
    }

    /** Returns the name for kdrill --cluster. */
    public String getName() {
        return Json.text(ready, "cluster");
    }

    /** Returns a command for a shell that opens the console on this cluster. */
    public String getConsoleCommand() {
        return Json.text(ready, "console_command");
    }

    public String getBootstrapServers() {
        return Json.text(ready, "bootstrap_servers");
    }

    /** Returns the URL of the schema registry, empty if the cluster has none. */
    public String getSchemaRegistryAddress() {
        return Json.text(ready, "schema_registry_url");
    }

    /** Returns the URL of the HTTP API. */
    public String getApi() {
        return Json.text(ready, "api");
    }

    /** Creates a topic with the brokers' defaults unless it exists. */
    public void createTopic(String name) {
        createTopic(name, 0, 0, Map.of());
    }

    /**
     * Creates a topic unless it exists with these settings, and waits until its partitions have leaders.
     * The number 0 selects the brokers' default.
     */
    public void createTopic(String name, int partitions, int replicationFactor, Map<String, String> configs) {
        call("POST", "/v1/topics", "{\"name\":" + Json.quote(name) + ",\"partitions\":" + partitions
            + ",\"replication_factor\":" + replicationFactor + ",\"configs\":" + Json.object(configs) + "}");
    }

    public void deleteTopic(String name) {
        call("DELETE", "/v1/topics/" + URLEncoder.encode(name, UTF_8), null);
    }

    /** Runs a command of kdrill for nodes, such as fault("starve", "broker-1", "10%"), and returns their names. */
    public List<String> fault(String verb, String... args) {
        return Json.texts(call("POST", "/v1/nodes/" + URLEncoder.encode(verb, UTF_8), Json.arguments(args)), "nodes");
    }

    /** Ends nodes with SIGKILL. */
    public List<String> kill(String... nodes) {
        return fault("kill", nodes);
    }

    /** Ends nodes with a controlled shutdown. */
    public List<String> stop(String... nodes) {
        return fault("stop", nodes);
    }

    /** Halts nodes with SIGSTOP. */
    public List<String> pause(String... nodes) {
        return fault("pause", nodes);
    }

    /** Restarts nodes, one at a time. */
    public List<String> restart(String... nodes) {
        return fault("restart", nodes);
    }

    /**
     * Causes a fault for clients, with the arguments of "kdrill fail": fail("produce", "--silent", "--once").
     * The test fails if the fault hits no request.
     */
    public void fail(String... args) {
        call("POST", "/v1/faults", Json.arguments(args));
    }

    /** Returns the number of requests that each fault of {@link #fail} has hit, in the order of the calls in this test. */
    public List<Integer> hits() {
        return Json.numbers(call("GET", "/v1/hits?since_ms=" + testBegan.toEpochMilli(), null), "hits");
    }

    /** Heals all faults, and deletes all topics, groups and schemas. The topics of {@link KdrillTest} are created again. */
    public void clean() {
        call("POST", "/v1/clean", "{}");
        createProvidedTopics.run();
    }

    /** Undoes the faults of nodes. Without nodes, it undoes all faults, and waits until the cluster has recovered. */
    public void heal(String... nodes) {
        call("POST", "/v1/heal", Json.arguments(nodes));
    }

    /** Waits until all nodes serve and all replicas are in sync. */
    public void waitUntilHealthy(Duration timeout) {
        call("GET", "/v1/health?wait=" + timeout.toMillis() + "ms", null);
    }

    /** Describes the faults and the waits of clients since a time. */
    public String report(Instant since) {
        return Json.text(call("GET", "/v1/report?since_ms=" + since.toEpochMilli(), null), "text");
    }

    /** Creates topics now, and after each {@link #clean}. */
    void provideTopics(List<String> topics, int partitions) {
        Runnable create = () -> topics.forEach(topic -> createTopic(topic, partitions, 0, Map.of()));
        createProvidedTopics = create;
        create.run();
    }

    /** Marks the start of a test, and returns its time. */
    Instant beginTest() {
        testBegan = Instant.now();
        return testBegan;
    }

    /** Returns the faults that have hit no request, each one once. */
    List<String> takeUntested() {
        try {
            return Json.texts(call("POST", "/v1/warnings", "{}"), "warnings");
        } catch (KdrillException e) {
            return List.of(); // the cluster has ended, which the caller's next step reports
        }
    }

    private String call(String method, String path, String body) {
        try {
            var connection = (HttpURLConnection) URI.create(getApi() + path).toURL().openConnection(Proxy.NO_PROXY);
            connection.setRequestMethod(method);
            connection.setRequestProperty("Content-Type", "application/json");
            if (body != null) {
                connection.setDoOutput(true);
                connection.getOutputStream().write(body.getBytes(UTF_8));
            }
            boolean refused = connection.getResponseCode() >= 400;
            try (InputStream in = refused ? connection.getErrorStream() : connection.getInputStream()) {
                String answer = new String(in.readAllBytes(), UTF_8);
                if (refused) {
                    throw new KdrillException(Json.text(answer, "error"));
                }
                return answer;
            }
        } catch (IOException e) {
            throw new KdrillException("cluster " + getName() + " has ended", e);
        }
    }
}

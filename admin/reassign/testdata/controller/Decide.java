package org.apache.kafka.controller;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.metadata.KafkaConfigSchema;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.metadata.VersionRange;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.MetadataVersion;

/**
 * Asks the KRaft controller of Apache Kafka 3.9 or 4.4 for its decisions, without a cluster. It is in Apache's package because the
 * classes are only visible there. apache_table_test.go writes the questions, and describes the answers.
 *
 * <p>A line of input has a partition, and requests that each apply to this same state. A list of brokers has a digit for each.
 *
 * <pre>replicas,adding,removing,isr,eligible,leader,dead,failed,minISR,unclean request...</pre>
 */
public class Decide {
    static final String TOPIC = "t";
    static final Uuid TOPIC_ID = new Uuid(7, 7);
    static final int BROKERS = 5;
    static final long EPOCH = 1;
    static final String ELIGIBLE_FEATURE = "eligible.leader.replicas.version";
    static final boolean HAS_ELIGIBLE = MetadataVersion.latestProduction().version().startsWith("4");

    final ConfigurationControlManager configs;
    final ReplicationControlManager controller;

    /** Creates a controller with the default features of a new cluster. */
    Decide(List<Integer> dead) throws Exception {
        VersionRange any = VersionRange.of((short) 0, Short.MAX_VALUE);
        var supported = new QuorumFeatures(0, Map.of(MetadataVersion.FEATURE_NAME, any, ELIGIBLE_FEATURE, any), List.of(0));
        var features = new FeatureControlManager.Builder().setQuorumFeatures(supported).build();
        short level = MetadataVersion.latestProduction().featureLevel();
        features.replay(new FeatureLevelRecord().setName(MetadataVersion.FEATURE_NAME).setFeatureLevel(level));
        if (HAS_ELIGIBLE) {
            features.replay(new FeatureLevelRecord().setName(ELIGIBLE_FEATURE).setFeatureLevel((short) 1));
        }
        var clusterBuilder = new ClusterControlManager.Builder().setFeatureControlManager(features);
        Method setHandler = method(clusterBuilder, "setBroker(Unclean)?ShutdownHandler");
        Class<?>[] handler = setHandler.getParameterTypes();
        setHandler.invoke(clusterBuilder, Proxy.newProxyInstance(Decide.class.getClassLoader(), handler, (proxy, name, args) -> null));
        var cluster = clusterBuilder.build();
        cluster.activate();
        for (int id = 1; id <= BROKERS; id++) {
            var broker = new RegisterBrokerRecord().setBrokerId(id).setBrokerEpoch(EPOCH).setFenced(dead.contains(id));
            cluster.replay(broker.setLogDirs(List.of(workingDir(id))), id);
        }
        var topicConfigs = new ConfigDef()
            .define("min.insync.replicas", ConfigDef.Type.INT, 1, ConfigDef.Importance.LOW, "")
            .define("unclean.leader.election.enable", ConfigDef.Type.BOOLEAN, false, ConfigDef.Importance.LOW, "");
        var schema = new KafkaConfigSchema(Map.of(ConfigResource.Type.TOPIC, topicConfigs), Map.of());
        configs = new ConfigurationControlManager.Builder().setKafkaConfigSchema(schema).build();
        controller = new ReplicationControlManager.Builder()
            .setFeatureControl(features).setClusterControl(cluster).setConfigurationControl(configs).build();
        controller.replay(new TopicRecord().setName(TOPIC).setTopicId(TOPIC_ID));
    }

    public static void main(String[] args) throws Exception {
        Map<String, Decide> byDeadBrokers = new HashMap<>();
        var in = new BufferedReader(new InputStreamReader(System.in));
        var out = new PrintWriter(System.out);
        for (String line; (line = in.readLine()) != null; ) {
            String[] words = line.split(" ");
            String[] state = words[0].split(",", -1);
            if (!byDeadBrokers.containsKey(state[6])) {
                byDeadBrokers.put(state[6], new Decide(brokers(state[6])));
            }
            Decide decide = byDeadBrokers.get(state[6]);
            decide.load(state);
            List<String> answers = new ArrayList<>();
            for (int i = 1; i < words.length; i++) {
                answers.add(decide.answer(words[i].charAt(0), brokers(words[i].substring(1))));
            }
            out.print(String.join(" ", answers) + "\n");
        }
        out.flush();
    }

    void load(String[] state) {
        List<Uuid> dirs = new ArrayList<>();
        for (int id : brokers(state[0])) {
            dirs.add(brokers(state[7]).contains(id) ? new Uuid(2, id) : workingDir(id));
        }
        controller.replay(new PartitionRecord().setTopicId(TOPIC_ID).setPartitionId(0).setDirectories(dirs)
            .setReplicas(brokers(state[0])).setAddingReplicas(brokers(state[1])).setRemovingReplicas(brokers(state[2]))
            .setIsr(brokers(state[3])).setEligibleLeaderReplicas(brokers(state[4])).setLastKnownElr(List.of())
            .setLeader(state[5].isEmpty() ? -1 : Integer.parseInt(state[5])).setLeaderEpoch(0).setPartitionEpoch(0));
        var config = new ConfigRecord().setResourceType(ConfigResource.Type.TOPIC.id()).setResourceName(TOPIC);
        configs.replay(config.duplicate().setName("min.insync.replicas").setValue(state[8]));
        configs.replay(config.duplicate().setName("unclean.leader.election.enable").setValue(state[9]));
    }

    /** Returns the partition after a request, or ! and an error code. The controller keeps its state. */
    String answer(char request, List<Integer> ids) throws Exception {
        PartitionRegistration partition = controller.getPartition(TOPIC_ID, 0);
        List<ApiMessageAndVersion> records = new ArrayList<>();
        int error = 0;
        switch (request) {
            case 'm' -> error = move(ids, records);
            case 'c' -> error = move(null, records);
            case 'j' -> error = join(partition, ids.get(0), records);
            case 'd' -> controller.handleBrokerFenced(ids.get(0), records);
            case 'f' -> controller.handleDirectoriesOffline(ids.get(0), EPOCH, List.of(workingDir(ids.get(0))), records);
            case 'u' -> controller.handleBrokerUnfenced(ids.get(0), EPOCH, records);
            default -> throw new IllegalArgumentException("request " + request);
        }
        for (ApiMessageAndVersion record : records) {
            if (record.message() instanceof PartitionChangeRecord change) {
                partition = partition.merge(change);
            }
        }
        return error != 0 ? "!" + error : describe(partition);
    }

    int move(List<Integer> target, List<ApiMessageAndVersion> records) {
        var partition = new AlterPartitionReassignmentsRequestData.ReassignablePartition().setReplicas(target);
        var topic = new AlterPartitionReassignmentsRequestData.ReassignableTopic().setName(TOPIC).setPartitions(List.of(partition));
        var result = controller.alterPartitionReassignments(new AlterPartitionReassignmentsRequestData().setTopics(List.of(topic)));
        records.addAll(result.records());
        return result.response().responses().get(0).partitions().get(0).errorCode();
    }

    /** Sends the leader's request for a larger ISR. An error beside a change only informs the leader that it was replaced. */
    int join(PartitionRegistration now, int follower, List<ApiMessageAndVersion> records) {
        var partition = new AlterPartitionRequestData.PartitionData();
        for (int id : brokers(digits(now.isr) + follower)) {
            partition.newIsrWithEpochs().add(new AlterPartitionRequestData.BrokerState().setBrokerId(id).setBrokerEpoch(EPOCH));
        }
        var topic = new AlterPartitionRequestData.TopicData().setTopicId(TOPIC_ID).setPartitions(List.of(partition));
        var request = new AlterPartitionRequestData().setBrokerId(now.leader).setBrokerEpoch(EPOCH).setTopics(List.of(topic));
        var header = new RequestHeaderData().setRequestApiVersion((short) 3);
        var context = new ControllerRequestContext(header, KafkaPrincipal.ANONYMOUS, OptionalLong.empty());
        var result = controller.alterPartition(context, request);
        records.addAll(result.records());
        return records.isEmpty() ? result.response().topics().get(0).partitions().get(0).errorCode() : 0;
    }

    static String describe(PartitionRegistration p) {
        String leader = p.leader < 0 ? "" : String.valueOf(p.leader);
        return String.join(",", digits(p.replicas), sorted(p.addingReplicas), sorted(p.removingReplicas),
            sorted(p.isr), sorted(p.elr), leader);
    }

    static Uuid workingDir(int broker) {
        return new Uuid(1, broker);
    }

    static List<Integer> brokers(String digits) {
        return digits.chars().map(c -> c - '0').boxed().toList();
    }

    static String digits(int[] brokers) {
        var text = new StringBuilder();
        for (int id : brokers) {
            text.append(id);
        }
        return text.toString();
    }

    static String sorted(int[] brokers) {
        return digits(Arrays.stream(brokers).sorted().toArray());
    }

    /** Finds a method whose name differs between the releases. */
    static Method method(Object owner, String pattern) {
        return Arrays.stream(owner.getClass().getDeclaredMethods()).filter(m -> m.getName().matches(pattern)).findAny().get();
    }
}

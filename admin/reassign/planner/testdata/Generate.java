import java.util.ArrayList;
import java.util.Optional;
import java.util.Scanner;
import java.util.TreeMap;
import org.apache.kafka.admin.AdminUtils;
import org.apache.kafka.admin.BrokerMetadata;

/**
 * Places topics with the function behind kafka-reassign-partitions --generate. The arguments are the racks of the brokers 1, 2 and so on.
 * The input has the partitions and the replication factor of each topic. The output has a line of JSON with the replicas for each.
 */
class Generate {
    public static void main(String[] racks) {
        var brokers = new ArrayList<BrokerMetadata>();
        for (String rack : racks) {
            brokers.add(new BrokerMetadata(brokers.size() + 1, Optional.of(rack).filter(name -> !name.isEmpty())));
        }
        var input = new Scanner(System.in);
        while (input.hasNextInt()) {
            System.out.println(new TreeMap<>(AdminUtils.assignReplicasToBrokers(brokers, input.nextInt(), input.nextInt())).values());
        }
    }
}

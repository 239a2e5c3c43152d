package peers;

import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.IndexConfig;
import com.hazelcast.config.IndexType;
import com.hazelcast.config.MapConfig;
import com.hazelcast.config.NetworkConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.map.IMap;
import com.hazelcast.query.Predicates;
import io.dynamo.examples.benchmarks.FindCost;
import java.io.IOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;

/** Runs {@link FindCost} beside three Hazelcast members with a hash index, in the same JVM. It takes the same arguments. */
public final class Lookups implements FindCost.Rival {
    private static final int PORT = 21341;
    private static final int LOAD_KEYS = 10_000;
    private static final List<String> MEMBERS =
            List.of(Layout.HOST + ":" + PORT, Layout.HOST + ":" + (PORT + 1), Layout.HOST + ":" + (PORT + 2));

    private final IMap<String, User> ofMember;
    private final IMap<String, User> ofClient;

    public record User(String email, String name, long visits) {}

    private Lookups() {
        ofMember = join();
        join();
        join();
        ClientConfig client = new ClientConfig();
        client.getNetworkConfig().setAddresses(MEMBERS);
        ofClient = HazelcastClient.newHazelcastClient(client).getMap("users");
    }

    public static void main(String[] args) throws IOException {
        try {
            FindCost.run(args, Optional.of(new Lookups()));
        } finally {
            HazelcastClient.shutdownAll();
            Hazelcast.getAllHazelcastInstances().forEach(member -> member.getLifecycleService().terminate());
        }
    }

    private static IMap<String, User> join() {
        Config config = new Config()
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .addMapConfig(new MapConfig("users").setBackupCount(2).addIndexConfig(new IndexConfig(IndexType.HASH, "email")));
        NetworkConfig network = config.getNetworkConfig().setPort(PORT);
        network.getInterfaces().setEnabled(true).addInterface(Layout.HOST);
        network.getJoin().getAutoDetectionConfig().setEnabled(false);
        network.getJoin().getTcpIpConfig().setEnabled(true).setMembers(MEMBERS);
        return Hazelcast.newHazelcastInstance(config).getMap("users");
    }

    @Override
    public void load(int from, int to) {
        for (int first = from; first < to; first += LOAD_KEYS) {
            Map<String, User> users = new HashMap<>();
            for (int i = first; i < Math.min(to, first + LOAD_KEYS); i++) {
                users.put("user-" + i, new User(FindCost.email(i), "Ada", 0));
            }
            ofMember.putAll(users);
        }
    }

    @Override
    public Map<String, IntPredicate> calls() {
        Map<String, IntPredicate> calls = new LinkedHashMap<>();
        calls.put("Hazelcast member find", i -> find(ofMember, i));
        calls.put("Hazelcast client find", i -> find(ofClient, i));
        return calls;
    }

    private static boolean find(IMap<String, User> users, int number) {
        return users.values(Predicates.equal("email", FindCost.email(number))).stream().filter(user -> user.visits() == 0).count() == 1;
    }
}

package io.dynamo.client;

import io.dynamo.api.ClusterAdmin.Member;
import io.dynamo.api.ClusterAdmin.Membership;
import io.dynamo.api.ClusterAdmin.Move;
import io.dynamo.api.ClusterAdmin.Phase;
import io.dynamo.api.ClusterChange;
import io.dynamo.api.Codec;
import io.dynamo.api.DynamoConfig;
import io.dynamo.api.MemberChange;
import io.dynamo.api.Reconciler;
import io.dynamo.api.Store;
import io.dynamo.api.StoreQuorum;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Shows and changes a cluster from the command line. A change returns when it has ended. */
public final class AdminCommand {

    /** How to call it, after the name of the program. */
    public static final String USAGE = """
        HOST:PORT COMMAND, with the address of any member and one of these commands:
          members             the members, and what moves now
          add NEW [WEIGHT [ZONE]]
                              a new node joins; start it meanwhile, with the settings that this prints
          leave ID            a member hands its partitions over; stop it when this has ended
          replace ID NEW      a new node takes over the partitions of a member; start it meanwhile
          remove ID           a member is dead; stop its process first
          abort               takes the present change back
          quorum [NAME] N R W another N, R and W of a store, or of all that the configuration does not name
          plan CHANGE         what one of the last six would move
          stores              N, R and W of the stores
          keys STORE [START]  the keys of a store, or those that begin with START
          get STORE KEY       the value of a key
        With TLS, name your files before: java -Ddynamo.client.tls.cert=F -Ddynamo.client.tls.key=F -Ddynamo.client.tls.trust=F\
        """;

    private static final int EXIT_FAILED = 1;
    private static final int EXIT_USAGE = 2;
    private static final double MEGABYTE = 1e6;

    private final PrintStream out;
    private final PrintStream err;

    private AdminCommand(PrintStream out, PrintStream err) {
        this.out = out;
        this.err = err;
    }

    /** A command whose arguments are complete; it returns the exit code. */
    private interface Action {
        int run(DynamoClient client) throws ExecutionException, InterruptedException;
    }

    /**
     * Runs one command, and ends the process if it fails.
     *
     * @param args see {@link #USAGE}
     */
    public static void main(String[] args) {
        int exit = run(System.out, System.err, args);
        if (exit != 0) {
            System.exit(exit);
        }
    }

    static int run(PrintStream out, PrintStream err, String... args) {
        try {
            Action action = args.length < 2
                    ? null
                    : new AdminCommand(out, err)
                            .action(args[0], Arrays.asList(args).subList(1, args.length));
            if (action == null) {
                err.println("Usage: " + USAGE);
                return EXIT_USAGE;
            }
            try (DynamoClient client = DynamoClient.connect(config(args[0]))) {
                return action.run(client);
            }
        } catch (ExecutionException e) {
            err.println(e.getCause() == null ? e.getMessage() : e.getCause().getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            err.println(e.getMessage());
        }
        return EXIT_FAILED;
    }

    private static DynamoConfig config(String seed) {
        DynamoConfig config = DynamoConfig.of(Map.of("client.seeds", seed));
        for (String file : List.of("client.tls.cert", "client.tls.key", "client.tls.trust")) {
            String given = System.getProperty("dynamo." + file);
            config = given == null ? config : config.with(file, given);
        }
        return config;
    }

    /** Returns what to do; null if the words are no command. */
    private @Nullable Action action(String seed, List<String> words) {
        ClusterChange change = change(words);
        if (change instanceof MemberChange join && join.kind() == MemberChange.Kind.JOIN) {
            return client -> add(client, seed, join);
        }
        if (change != null) {
            return client -> change(client, change);
        }
        String last = words.get(words.size() - 1);
        return switch (words.get(0) + " " + words.size()) {
            case "members 1" -> client -> show(client.admin().members());
            case "plan 2", "plan 3", "plan 4", "plan 5", "plan 6" -> {
                ClusterChange planned = change(words.subList(1, words.size()));
                yield planned == null ? null : client -> plan(client, planned);
            }
            case "stores 1" -> client -> stores(client, client.admin().members());
            case "keys 2" -> client -> keys(client, last, "");
            case "keys 3" -> client -> keys(client, words.get(1), last);
            case "get 3" -> client -> get(client, words.get(1), last);
            default -> null;
        };
    }

    private static @Nullable ClusterChange change(List<String> words) {
        return switch (words.get(0) + " " + words.size()) {
            case "add 2", "add 3", "add 4" ->
                MemberChange.join(
                        words.get(1),
                        words.size() > 2 ? number("WEIGHT", words.get(2)) : 1,
                        words.size() > 3 ? words.get(3) : "");
            case "leave 2" -> MemberChange.leave(words.get(1));
            case "replace 3" -> MemberChange.replace(words.get(1), words.get(2));
            case "remove 2" -> MemberChange.remove(words.get(1));
            case "abort 1" -> MemberChange.abort();
            case "quorum 4" -> quorum("", words.subList(1, 4));
            case "quorum 5" -> quorum(words.get(1), words.subList(2, 5));
            default -> null;
        };
    }

    private static StoreQuorum quorum(String store, List<String> numbers) {
        int[] counts =
                numbers.stream().mapToInt(text -> number("N, R or W", text)).toArray();
        return new StoreQuorum(store, counts[0], counts[1], counts[2]);
    }

    private static int number(String name, String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("'" + text + "' is given for " + name + "; allowed: a whole number", e);
        }
    }

    private int plan(DynamoClient client, ClusterChange change) throws ExecutionException, InterruptedException {
        return show(client.admin().plan(change).toCompletableFuture().get());
    }

    /** Shows the progress every second until the change has ended. */
    private int change(DynamoClient client, ClusterChange change) throws ExecutionException, InterruptedException {
        CompletableFuture<Membership> end = client.admin().change(change).toCompletableFuture();
        while (true) {
            try {
                Membership after = end.get(1, TimeUnit.SECONDS);
                return change instanceof StoreQuorum ? stores(client, after) : show(after);
            } catch (TimeoutException e) {
                Membership now = client.admin().members();
                if (now.phase() != Phase.STABLE) {
                    err.println(now.phase() + ": "
                            + now.members().stream().mapToInt(Member::copying).sum() + " copies to go");
                }
            }
        }
    }

    private int show(Membership membership) {
        for (Member member : membership.members()) {
            out.println(member.id() + "  " + (member.address().isEmpty() ? "not started yet" : member.address())
                    + (member.zone().isEmpty() ? "" : "  " + member.zone())
                    + (member.isLeaving() ? "  leaving" : "")
                    + (member.copying() == 0 ? "" : "  has " + member.copying() + " partitions to copy"));
        }
        if (membership.phase() != Phase.STABLE) {
            out.println(membership.phase() + ":");
            copies(membership.moves()).forEach((fromTo, copies) -> out.println("  " + fromTo + copies));
        }
        return 0;
    }

    /** What moves between two nodes. */
    private static final class Copies {

        private final Set<Integer> partitions = new TreeSet<>();
        private long keys;
        private long bytes;

        void add(Move move) {
            partitions.add(move.partition());
            keys += move.keys();
            bytes += move.bytes();
        }

        @Override
        public String toString() {
            String size = String.format(Locale.ROOT, ", about %d keys and %.1f MB", keys, bytes / MEGABYTE);
            return ": " + partitions.size() + " partitions" + (keys == 0 ? "" : size);
        }
    }

    private static Map<String, Copies> copies(List<Move> moves) {
        Map<String, Copies> copies = new TreeMap<>();
        for (Move move : moves) {
            List<String> lost = new ArrayList<>(move.from());
            lost.removeAll(move.to());
            List<String> gained = new ArrayList<>(move.to());
            gained.removeAll(move.from());
            for (int i = 0; i < gained.size(); i++) {
                String fromTo = (i < lost.size() ? lost.get(i) + " -> " : "one more copy on ") + gained.get(i);
                copies.computeIfAbsent(fromTo, ignored -> new Copies()).add(move);
            }
        }
        return copies;
    }

    private int add(DynamoClient client, String seed, MemberChange join)
            throws ExecutionException, InterruptedException {
        if (client.admin().members().members().stream()
                .noneMatch(member -> member.id().equals(join.node()))) {
            out.println("Start the new node with the settings of the others, and these:");
            out.println("  dynamo.node.id = " + join.node());
            out.println("  dynamo.node.weight = " + join.weight());
            out.println("  dynamo.node.zone = \"" + join.zone() + "\"");
            out.println("  dynamo.cluster.seeds = [\"" + seed + "\"]");
        } else {
            err.println(join.node() + " is a member already");
        }
        return change(client, join);
    }

    private int stores(DynamoClient client, Membership membership) {
        for (StoreQuorum quorum : membership.quorums()) {
            out.println(
                    (quorum.store().isEmpty() ? "(any other name)" : quorum.store()) + "  n = " + quorum.n() + ", r = "
                            + quorum.r() + ", w = " + quorum.w()
                            + (client.ring().isLastWriteWins(quorum.store()) ? "  last write wins" : ""));
        }
        return 0;
    }

    private static Store<String> store(DynamoClient client, String name) {
        boolean isLastWriteWins = client.ring().isLastWriteWins(name);
        return client.store(name, Codec.utf8(), isLastWriteWins ? Reconciler.lastWriteWins() : Reconciler.siblings());
    }

    private int keys(DynamoClient client, String store, String start) {
        try (Stream<String> keys = store(client, store).keys()) {
            // Ends early if the output goes to a program that wants no more.
            keys.filter(key -> key.startsWith(start))
                    .takeWhile(key -> !out.checkError())
                    .forEach(out::println);
        }
        return 0;
    }

    private int get(DynamoClient client, String store, String key) {
        List<String> values = store(client, store).get(key).siblings();
        values.forEach(out::println);
        if (values.isEmpty()) {
            err.println("not found");
        }
        return values.isEmpty() ? EXIT_FAILED : 0;
    }
}

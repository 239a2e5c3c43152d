package io.dynamo.server;

import io.dynamo.api.DynamoConfig;
import io.dynamo.api.UnavailableException;
import io.dynamo.api.admin.ClusterAdmin;
import io.dynamo.api.admin.ClusterAdmin.Member;
import io.dynamo.api.admin.ClusterAdmin.Membership;
import io.dynamo.api.admin.ClusterAdmin.Phase;
import io.dynamo.api.admin.ClusterChange;
import io.dynamo.api.admin.MembershipChange;
import io.dynamo.api.admin.StoreDrop;
import io.dynamo.api.admin.StoreMode;
import io.dynamo.api.admin.StoreQuorum;
import io.dynamo.client.DynamoClient;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** The top-level command. It holds the common options and streams, and runs the subcommands that change a cluster. */
@Command(
        name = "dynamo",
        description = "Runs a node, reads and writes keys, and shows and changes a cluster.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:failed",
            "2:wrong command line",
            "3:key or store not found",
            "4:not applied: unreachable, denied or refused",
            "5:outcome unknown: the write may have been applied"
        },
        footer = {
            "%nWith TLS, set -Ddynamo.client.tls.cert=FILE, .key and .trust.",
            "%nExamples:",
            "  dynamo serve",
            "  dynamo put notes todo 'buy tea'",
            "  dynamo --connect db1:7101 get notes todo"
        },
        addMethodSubcommands = false)
@SuppressWarnings("NullAway.Init") // picocli sets the fields
final class DynamoCommand extends ChangeCommands {

    final InputStream input;

    /** Standard output, for bytes. {@link #out} writes text to it. */
    final OutputStream output;

    private final Map<String, String> overrides = new TreeMap<>();

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--connect",
            scope = ScopeType.INHERIT,
            paramLabel = "HOST:PORT",
            description = "Any member; not for serve. Default: client.seeds, or else 127.0.0.1:7101.")
    private @Nullable String seed;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Shows this help.")
    boolean isHelpWanted;

    @Option(names = "--version", versionHelp = true, description = "Shows the version.")
    boolean isVersionWanted;

    DynamoCommand(InputStream input, OutputStream output) {
        this.input = input;
        this.output = output;
    }

    @Option(
            names = "-D",
            paramLabel = "dynamo.NAME=VALUE",
            scope = ScopeType.INHERIT,
            description = "Overrides a setting, like a Java system property.")
    void override(Map<String, String> settings) {
        settings.forEach((name, value) -> {
            if (!name.startsWith("dynamo.")) {
                throw new ParameterException(spec.commandLine(), "-D" + name + "; allowed: -Ddynamo.NAME=VALUE");
            }
            overrides.put(name, value);
        });
    }

    /** Applies the options that all subcommands inherit, and refuses those that the given one would ignore. */
    void applyCommonOptions(CommandLine command) {
        String name = command.getCommandName();
        boolean isNode = name.equals("serve");
        boolean isClient = !isNode && !name.equals("monitor-backups") && !name.equals("completion");
        if (seed != null && !isClient) {
            throw new ParameterException(
                    command,
                    name + " does not use --connect"
                            + (isNode ? ": to join a cluster, set -Ddynamo.cluster.seeds=" + seed : ""));
        }
        for (String property : overrides.keySet()) {
            String setting = property.substring("dynamo.".length());
            if (!(isNode ? Settings.isForNode(setting) : isClient && Settings.isForClient(setting))) {
                String allowed = isNode ? "node settings" : isClient ? "-Ddynamo.client.*" : "no settings";
                throw new ParameterException(command, name + " does not use -D" + property + "; allowed: " + allowed);
            }
        }
        overrides.forEach(System::setProperty);
    }

    @Command(
            description = "Shows the members, their state, and any membership change in progress.",
            footer = {"%nExamples:", "  dynamo --connect db1:7101 members"})
    void members() {
        try (DynamoClient client = connect()) {
            MembershipText.print(client.admin().members(), out());
        }
    }

    @Command(
            description = "Shows all stores, with their N, R, W and mode.",
            footer = {"%nExamples:", "  dynamo stores"})
    void stores() {
        try (DynamoClient client = connect()) {
            printStores(client, client.admin().members());
        }
    }

    @Command(
            description = "Prints a script that completes commands and options in bash and zsh.",
            footer = {"%nExamples:", "  source <(dynamo completion)"})
    void completion() {
        out().println(AutoComplete.bash("dynamo", spec.commandLine()));
    }

    @Override
    void run(ClusterChange change) throws ExecutionException, InterruptedException {
        try (DynamoClient client = connect()) {
            if (change instanceof MembershipChange join && join.kind() == MembershipChange.Kind.JOIN) {
                printJoinSettings(join, client.admin().members());
            }
            Membership after = changeWithProgress(client.admin(), change);
            if (change instanceof MembershipChange) {
                MembershipText.print(after, out());
            } else if (change instanceof StoreDrop drop) {
                out().println("Dropped store " + drop.store() + ". Any further use of the name creates an empty one.");
            } else {
                printStores(client, after);
            }
        }
    }

    private Membership changeWithProgress(ClusterAdmin admin, ClusterChange change)
            throws ExecutionException, InterruptedException {
        CompletableFuture<Membership> result = admin.change(change).toCompletableFuture();
        while (true) {
            try {
                return result.get(1, TimeUnit.SECONDS);
            } catch (TimeoutException e) {
                printProgress(admin);
            }
        }
    }

    /** Prints the phase of the change. An unavailable cluster is only reported, because the change continues. */
    private void printProgress(ClusterAdmin admin) {
        try {
            Membership current = admin.members();
            if (current.phase() != Phase.STABLE) {
                int copies =
                        current.members().stream().mapToInt(Member::copying).sum();
                err().println(current.phase() + ": " + copies + " copies to go"
                        + (current.waitsFor().isEmpty() ? "" : ";") + MembershipText.waitsForText(current));
            }
        } catch (UnavailableException e) {
            err().println("still waiting; " + e.getMessage());
        }
    }

    private void printJoinSettings(MembershipChange join, Membership current) {
        if (current.members().stream().anyMatch(member -> member.id().equals(join.node()))) {
            err().println(join.node() + " is already a member");
            return;
        }
        out().println("Start the new node with the settings of the others, and these:");
        out().println("  dynamo.node.id = " + join.node());
        out().println("  dynamo.node.weight = " + join.weight());
        out().println("  dynamo.node.zone = \"" + join.zone() + "\"");
        out().println("  dynamo.cluster.seeds = [\"" + seeds().replace(",", "\", \"") + "\"]");
        err().println("waiting until " + join.node() + " has started and joined");
    }

    private void printStores(DynamoClient client, Membership membership) {
        printStore("(any other name)", membership.quorum(""), StoreMode.UNDECIDED); // "" selects the default quorum
        client.admin()
                .stores()
                .forEach(store -> printStore(store.name(), membership.quorum(store.name()), store.mode()));
    }

    private void printStore(String name, StoreQuorum quorum, StoreMode mode) {
        String modeText =
                mode == StoreMode.UNDECIDED ? "" : ", mode = " + mode.name().toLowerCase(Locale.ROOT);
        out().println(name + "  n = " + quorum.n() + ", r = " + quorum.r() + ", w = " + quorum.w() + modeText);
    }

    /** Connects to the cluster. It waits for a node to start only if {@code client.connect-timeout} is set. */
    DynamoClient connect() {
        DynamoConfig config =
                Settings.withOverrides(DynamoConfig.empty()).forClient().with("client.seeds", seeds());
        return config.get("client.connect-timeout").isPresent()
                ? DynamoClient.connect(config)
                : DynamoClient.connectIfRunning(config);
    }

    private String seeds() {
        return seed != null
                ? seed
                : Settings.withOverrides(DynamoConfig.empty())
                        .forClient()
                        .get("client.seeds")
                        .orElse("127.0.0.1:7101");
    }

    boolean writesToTerminal() {
        return output instanceof FileOutputStream && ProgressBar.isTerminal("/dev/stdout");
    }

    PrintWriter out() {
        return spec.commandLine().getOut();
    }

    PrintWriter err() {
        return spec.commandLine().getErr();
    }
}

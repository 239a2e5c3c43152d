package io.dynamo.core.embedded;

import io.dynamo.api.ClusterView;
import io.dynamo.api.DynamoNode;
import io.dynamo.api.MemberStatus.State;
import io.dynamo.api.RecoveryProgress;
import io.dynamo.core.handoff.HintQuota;
import io.dynamo.core.metrics.NodeStats.Figures;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * Exports the figures of a node as Micrometer meters; needs {@code micrometer-core} on the class path. Every meter has
 * the tag {@code node}. The figures of the storage engine are gauges named {@code dynamo.storage.…}.
 */
public final class NodeMetrics implements MeterBinder {

    private final EmbeddedNode node;

    /**
     * Creates the meters of a node.
     *
     * @param node the node, opened through {@link DynamoNode}
     */
    public NodeMetrics(DynamoNode node) {
        if (!(node instanceof EmbeddedNode embedded)) {
            throw new IllegalArgumentException(
                    "node " + node.id() + " was not opened by DynamoNode.open or DynamoNode.local");
        }
        this.node = embedded;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Tags tags = Tags.of("node", node.id());
        timer(registry, "dynamo.reads", "reads answered", tags, Figures::reads, Figures::readNanos);
        timer(registry, "dynamo.writes", "writes acknowledged", tags, Figures::writes, Figures::writeNanos);
        counter(registry, "dynamo.requests.failed", "requests that failed", tags, Figures::failures);
        counter(registry, "dynamo.requests.shed", "requests refused at a limit", tags, Figures::shed);
        counter(registry, "dynamo.frames.dropped", "frames dropped because a lane was full", tags, Figures::dropped);
        counter(registry, "dynamo.frames.too-old", "requests older than message.lifetime", tags, Figures::tooOld);
        counter(registry, "dynamo.siblings", "reads that found several versions", tags, Figures::siblings);
        counter(registry, "dynamo.read.repairs", "stale replicas repaired after a read", tags, Figures::repairs);
        counter(
                registry,
                "dynamo.clock.truncations",
                "writes that truncated the version vector of their record",
                tags,
                Figures::truncations);
        buffer(registry, tags);
        hints(registry, tags);
        repair(registry, tags);
        purge(registry, tags);
        gauge(
                registry,
                "dynamo.members.missing",
                tags,
                one -> one.health().missing().size());
        gauge(registry, "dynamo.members.suspected", tags, one -> suspected(one.view()));
        counter(
                registry,
                "dynamo.members.suspicions",
                "times a member was suspected because it did not answer",
                tags,
                Figures::suspicions);
        gauge(registry, "dynamo.ready", tags, one -> one.health().ready() ? 1 : 0);
        gauge(registry, "dynamo.serving", tags, one -> one.health().serving() ? 1 : 0);
        for (String name : node.storageFigures().keySet()) {
            gauge(
                    registry,
                    "dynamo.storage." + name,
                    tags,
                    one -> one.storageFigures().getOrDefault(name, 0L));
        }
    }

    private static long suspected(ClusterView view) {
        return view.members().stream()
                .filter(member -> member.state() == State.SUSPECTED || member.state() == State.PROBING)
                .count();
    }

    private void buffer(MeterRegistry registry, Tags tags) {
        gauge(
                registry,
                "dynamo.buffer.waiting",
                tags,
                one -> one.figures().buffer().waiting());
        counter(
                registry,
                "dynamo.buffer.lost",
                "acknowledged writes that were lost because a later commit failed",
                tags,
                figures -> figures.buffer().lost());
    }

    private void repair(MeterRegistry registry, Tags tags) {
        counter(
                registry,
                "dynamo.anti-entropy.passes",
                "Merkle-tree comparisons of a partition with another owner",
                tags,
                figures -> figures.exchanges().count());
        counter(
                registry,
                "dynamo.anti-entropy.given-up",
                "comparisons that ended because the other owner did not answer",
                tags,
                figures -> figures.exchanges().givenUp());
        counter(
                registry,
                "dynamo.anti-entropy.hashes",
                "digests sent in comparisons",
                tags,
                figures -> figures.exchanges().hashes());
        counter(
                registry,
                "dynamo.anti-entropy.repaired",
                "records repaired by comparisons",
                tags,
                figures -> figures.exchanges().repaired());
        counter(
                registry,
                "dynamo.recovery.lost",
                "partitions of which every owner had lost its data, or was removed by force",
                tags,
                figures -> figures.exchanges().lost());
        gauge(
                registry,
                "dynamo.background.share",
                tags,
                one -> one.backgroundWork().rateFraction());
        gauge(
                registry,
                "dynamo.recovery.partitions",
                tags,
                one -> one.view().recovery().map(RecoveryProgress::partitions).orElse(0));
    }

    private void purge(MeterRegistry registry, Tags tags) {
        counter(
                registry,
                "dynamo.tombstones.purged",
                "deleted records whose tombstones were purged",
                tags,
                Figures::purged);
        counter(
                registry,
                "dynamo.tombstones.forgotten",
                "records whose version vector was pruned of entries of ended incarnations",
                tags,
                Figures::forgotten);
        for (String member : node.members()) {
            gauge(
                    registry,
                    "dynamo.tombstones.blocked",
                    tags.and("target", member),
                    one -> one.purgeBlocked().getOrDefault(member, 0));
        }
    }

    private void hints(MeterRegistry registry, Tags tags) {
        counter(registry, "dynamo.hints.handed-over", "records delivered by hinted handoff", tags, Figures::handedOver);
        FunctionCounter.builder("dynamo.hints.refused", node, one -> one.hints().refused())
                .description("hints refused because hints.bytes was reached")
                .tags(tags)
                .register(registry);
        FunctionCounter.builder(
                        "dynamo.missed-writes.dropped",
                        node,
                        one -> one.hints().missedWrites().dropped())
                .description("missed writes that were not recorded because there was no room")
                .tags(tags)
                .register(registry);
        gauge(
                registry,
                "dynamo.missed-writes.bytes",
                tags,
                one -> one.hints().missedWrites().bytes());
        gauge(registry, "dynamo.hints.count", tags, one -> one.hints().count());
        gauge(registry, "dynamo.hints.bytes", tags, one -> one.hints().bytes());
        gauge(registry, "dynamo.hints.damaged", tags, one -> one.hints().damaged());
        for (String member : node.members()) {
            Tags target = tags.and("target", member);
            gauge(
                    registry,
                    "dynamo.hints.waiting",
                    target,
                    one -> waiting(one, member).count());
            gauge(registry, "dynamo.hints.oldest-seconds", target, one -> {
                long since = waiting(one, member).oldestMillis();
                return since == 0 ? 0 : Math.max(0, one.runtime().wallMillis() - since) / 1_000.0;
            });
            gauge(
                    registry,
                    "dynamo.missed-writes.waiting",
                    target,
                    one -> one.hints().missedBy(member));
        }
    }

    private static HintQuota.Waiting waiting(EmbeddedNode node, String member) {
        return node.hints().waitingFor(member);
    }

    private void timer(
            MeterRegistry registry,
            String name,
            String description,
            Tags tags,
            ToDoubleFunction<Figures> count,
            ToDoubleFunction<Figures> nanos) {
        FunctionTimer.builder(
                        name,
                        node,
                        one -> (long) count.applyAsDouble(one.figures()),
                        one -> nanos.applyAsDouble(one.figures()),
                        TimeUnit.NANOSECONDS)
                .description(description)
                .tags(tags)
                .register(registry);
    }

    private void counter(
            MeterRegistry registry, String name, String description, Tags tags, ToDoubleFunction<Figures> count) {
        FunctionCounter.builder(name, node, one -> count.applyAsDouble(one.figures()))
                .description(description)
                .tags(tags)
                .register(registry);
    }

    private void gauge(MeterRegistry registry, String name, Tags tags, ToDoubleFunction<EmbeddedNode> value) {
        Gauge.builder(name, node, value).tags(tags).register(registry);
    }
}

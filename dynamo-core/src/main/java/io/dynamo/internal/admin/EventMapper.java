package io.dynamo.internal.admin;

import com.google.protobuf.UnsafeByteOperations;
import io.dynamo.api.WriteId;
import io.dynamo.api.inspect.LocalRecord;
import io.dynamo.api.inspect.LocalRecord.ClockEntry;
import io.dynamo.api.inspect.LocalRecord.LocalVersion;
import io.dynamo.api.inspect.NodeEvent;
import io.dynamo.api.inspect.NodeEvent.ClusterChanged;
import io.dynamo.api.inspect.NodeEvent.EventsLost;
import io.dynamo.api.inspect.NodeEvent.GossipRound;
import io.dynamo.api.inspect.NodeEvent.HintDelivered;
import io.dynamo.api.inspect.NodeEvent.HintRefused;
import io.dynamo.api.inspect.NodeEvent.HintStored;
import io.dynamo.api.inspect.NodeEvent.MemberChanged;
import io.dynamo.api.inspect.NodeEvent.Operation;
import io.dynamo.api.inspect.NodeEvent.RecordChanged;
import io.dynamo.api.inspect.NodeEvent.RecoveryChanged;
import io.dynamo.api.inspect.NodeEvent.ReplicasCompared;
import io.dynamo.api.inspect.NodeEvent.RequestDone;
import io.dynamo.api.inspect.NodeEvent.RequestServed;
import io.dynamo.api.inspect.NodeEvent.ThrottleChanged;
import io.dynamo.api.inspect.NodeEvent.TombstoneRemoved;
import io.dynamo.proto.Event;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Converts a node's events between the API and protobuf, in which they travel to remote listeners. */
public final class EventMapper {

    private EventMapper() {}

    public static Event toProto(NodeEvent event) {
        Event.Builder out = Event.newBuilder()
                .setNode(event.node())
                .setAtNanos(TimeUnit.NANOSECONDS.convert(Duration.between(Instant.EPOCH, event.at())));
        if (event instanceof RequestDone done) {
            out.setStore(done.store()).setKey(done.key()).setRequestDone(doneToProto(done));
        } else if (event instanceof RequestServed served) {
            out.setStore(served.store())
                    .setKey(served.key())
                    .getRequestServedBuilder()
                    .setCoordinator(served.coordinator())
                    .setRequest(served.request())
                    .setTookNanos(served.took().toNanos());
        } else if (event instanceof RecordChanged changed) {
            LocalRecord record = changed.record();
            out.setStore(record.store()).setKey(record.key()).setRecordChanged(recordToProto(record));
        } else if (event instanceof HintStored hint) {
            out.setStore(hint.store()).setKey(hint.key()).setHintStored(hint.target());
        } else if (event instanceof HintDelivered hint) {
            out.setStore(hint.store()).setKey(hint.key()).setHintDelivered(hint.target());
        } else if (event instanceof HintRefused hint) {
            out.setStore(hint.store()).setKey(hint.key());
            out.getHintRefusedBuilder().setTarget(hint.target()).setReason(hint.reason());
        } else if (event instanceof ReplicasCompared compared) {
            out.getReplicasComparedBuilder()
                    .setPartition(compared.partition())
                    .setWith(compared.with())
                    .setHashes(compared.hashesCompared())
                    .addAllPath(compared.path())
                    .setKeysDiffering(compared.keysDiffering());
        } else if (event instanceof MemberChanged changed) {
            out.getMemberChangedBuilder()
                    .setMember(changed.member())
                    .setFrom(changed.from())
                    .setTo(changed.to())
                    .setReason(changed.reason());
        } else if (event instanceof GossipRound round) {
            out.getGossipRoundBuilder().setTo(round.to()).setChanged(round.changed());
        } else if (event instanceof ClusterChanged changed) {
            out.getClusterChangedBuilder().setNumber(changed.number()).setLearnedFrom(changed.learnedFrom());
        } else if (event instanceof RecoveryChanged changed) {
            out.setRecoveryChanged(changed.partitionsLeft());
        } else if (event instanceof TombstoneRemoved removed) {
            out.setStore(removed.store()).setKey(removed.key()).setTombstoneRemoved(true);
        } else if (event instanceof ThrottleChanged changed) {
            out.setThrottleChanged(changed.share());
        } else {
            out.setEventsLost(((EventsLost) event).count());
        }
        return out.build();
    }

    /** Converts an event. An unknown kind, sent by a newer version, is reported as lost. */
    public static NodeEvent fromProto(Event in) {
        String node = in.getNode();
        Instant at = Instant.EPOCH.plusNanos(in.getAtNanos());
        String store = in.getStore();
        String key = in.getKey();
        return switch (in.getKindCase()) {
            case REQUEST_DONE -> {
                Event.Done done = in.getRequestDone();
                WriteId id = new WriteId(
                        done.getWriteId().getEpochMillis(), done.getWriteId().getRandom());
                yield new RequestDone(
                        node,
                        at,
                        Operation.valueOf(done.getOperation()),
                        store,
                        key,
                        done.hasWriteId() ? Optional.of(id) : Optional.empty(),
                        done.getRequest(),
                        done.getProblem(),
                        TraceMapper.fromProto(done.getTrace()));
            }
            case REQUEST_SERVED -> {
                Event.Served served = in.getRequestServed();
                Duration took = Duration.ofNanos(served.getTookNanos());
                yield new RequestServed(node, at, store, key, served.getCoordinator(), served.getRequest(), took);
            }
            case RECORD_CHANGED -> new RecordChanged(node, at, toRecord(store, key, in.getRecordChanged()));
            case HINT_STORED -> new HintStored(node, at, store, key, in.getHintStored());
            case HINT_DELIVERED -> new HintDelivered(node, at, store, key, in.getHintDelivered());
            case HINT_REFUSED -> {
                Event.Refusal refusal = in.getHintRefused();
                yield new HintRefused(node, at, store, key, refusal.getTarget(), refusal.getReason());
            }
            case REPLICAS_COMPARED -> toCompared(node, at, in.getReplicasCompared());
            case MEMBER_CHANGED -> {
                Event.Transition step = in.getMemberChanged();
                yield new MemberChanged(node, at, step.getMember(), step.getFrom(), step.getTo(), step.getReason());
            }
            case GOSSIP_ROUND -> {
                Event.Gossip round = in.getGossipRound();
                yield new GossipRound(node, at, round.getTo(), round.getChanged());
            }
            case CLUSTER_CHANGED -> {
                Event.Change change = in.getClusterChanged();
                yield new ClusterChanged(node, at, change.getNumber(), change.getLearnedFrom());
            }
            case RECOVERY_CHANGED -> new RecoveryChanged(node, at, in.getRecoveryChanged());
            case TOMBSTONE_REMOVED -> new TombstoneRemoved(node, at, store, key);
            case THROTTLE_CHANGED -> new ThrottleChanged(node, at, in.getThrottleChanged());
            case EVENTS_LOST -> new EventsLost(node, at, in.getEventsLost());
            case KIND_NOT_SET -> new EventsLost(node, at, 1);
        };
    }

    private static ReplicasCompared toCompared(String node, Instant at, Event.Comparison in) {
        return new ReplicasCompared(
                node, at, in.getPartition(), in.getWith(), in.getHashes(), in.getPathList(), in.getKeysDiffering());
    }

    private static Event.Done.Builder doneToProto(RequestDone done) {
        Event.Done.Builder out = Event.Done.newBuilder()
                .setOperation(done.operation().name())
                .setRequest(done.request())
                .setProblem(done.problem())
                .setTrace(TraceMapper.toProto(done.trace()));
        done.writeId()
                .ifPresent(id ->
                        out.getWriteIdBuilder().setEpochMillis(id.epochMillis()).setRandom(id.random()));
        return out;
    }

    private static Event.Versions.Builder recordToProto(LocalRecord record) {
        Event.Versions.Builder out = Event.Versions.newBuilder().addAllHintFor(record.hintFor());
        record.clock().forEach(entry -> out.addClock(toDot(entry)));
        record.detached().forEach(entry -> out.addDetached(toDot(entry)));
        for (LocalVersion version : record.versions()) {
            Event.Version.Builder added = out.addVersionsBuilder()
                    .setWrittenBy(toDot(version.writtenBy()))
                    .setWrittenMillis(version.writtenAt().toEpochMilli())
                    .setOverruled(version.isOverruled());
            version.expiresAt().map(Instant::toEpochMilli).ifPresent(added::setExpiresMillis);
            version.value().map(UnsafeByteOperations::unsafeWrap).ifPresent(added::setValue);
            version.withheldBytes().ifPresent(added::setWithheldBytes);
        }
        return out;
    }

    private static LocalRecord toRecord(String store, String key, Event.Versions in) {
        return new LocalRecord(
                store,
                key,
                in.getVersionsList().stream().map(EventMapper::toVersion).toList(),
                in.getClockList().stream().map(EventMapper::toEntry).toList(),
                in.getDetachedList().stream().map(EventMapper::toEntry).toList(),
                in.getHintForList());
    }

    private static LocalVersion toVersion(Event.Version in) {
        Optional<byte[]> value = in.hasValue() ? Optional.of(in.getValue().toByteArray()) : Optional.empty();
        Optional<Integer> withheld = in.hasWithheldBytes() ? Optional.of(in.getWithheldBytes()) : Optional.empty();
        return new LocalVersion(
                toEntry(in.getWrittenBy()),
                Instant.ofEpochMilli(in.getWrittenMillis()),
                value,
                withheld,
                in.hasExpiresMillis() ? Optional.of(Instant.ofEpochMilli(in.getExpiresMillis())) : Optional.empty(),
                in.getOverruled());
    }

    /** Converts a vector clock entry, which protobuf calls a dot: a writer (node and actor) and its counter. */
    private static Event.Dot.Builder toDot(ClockEntry entry) {
        return Event.Dot.newBuilder()
                .setNode(entry.node())
                .setActor(entry.actor())
                .setCounter(entry.counter());
    }

    private static ClockEntry toEntry(Event.Dot dot) {
        return new ClockEntry(dot.getNode(), dot.getActor(), dot.getCounter());
    }
}

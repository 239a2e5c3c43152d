"""What is measured: the peers, the cases, and which peer runs which case."""
from dataclasses import dataclass, replace

FULL_JVM = "-Xms1g -Xmx1g -XX:+UseG1GC -XX:+AlwaysPreTouch"  # Otherwise a store that allocates less pays longer for page faults.
# Twelve optimizing compilers would keep two cores busy for minutes. So clusters that are compared by size all run without one.
SMALL_JVM = "-Xms256m -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
IN_MEMORY = f"{FULL_JVM} -Ddynamo.storage.memory.max-bytes=700MiB"
BUFFERED = f"{FULL_JVM} -Ddynamo.storage.engine=rocksdb -Ddynamo.stores.values.durability=buffered"
RECORDS = f"{FULL_JVM} -Ddynamo.storage.engine=rocksdb -Drecords=true"
MANY_CALLERS = 1000


@dataclass(frozen=True)
class Peer:
    name: str
    store: str  # src/peers has a class for each.
    options: str = FULL_JVM
    nodes: int = 3
    keys_max: int = 200_000
    warm_share: float = 1  # of --warm

    @property
    def embedded(self):
        """Whether the last member runs the load. If not, a client in one more process does."""
        return self.name.endswith("-embedded")


@dataclass(frozen=True)
class Case:
    name: str
    read_share: float
    table: str = "values"  # "values/..." is another way to reach the same data.
    keys: int = 100_000
    value_bytes: int = 1024
    threads: int = 32
    virtual: bool = False  # whether the threads are virtual
    rate: int = 0  # operations per second; 0 is as many as the threads can do
    pauses: tuple = ()  # for how many seconds one member stops, and then runs, again and again
    lead: int = 0  # seconds of load before the measurement
    copies: bool = False  # whether the copies of a value on all heaps are counted
    command: bool = False  # whether `dynamo get` runs in place of the load
    samples: int = 1
    length: int = 1  # in multiples of --seconds
    job: str = ""  # handles each key once: fill, putAll, getAll, backup or restore
    call_keys: int = 0  # of each putAll or getAll of a job; 0 is all keys


@dataclass(frozen=True)
class Pair:
    """Two peers whose rates are published as a ratio."""
    kind: str
    name: str  # also its name in ratios.csv
    ours: Peer
    theirs: Peer
    cases: list  # 50 % writes, and reads only


DYNAMO_EMBEDDED = Peer("dynamo-embedded", "Dynamo", IN_MEMORY)
DYNAMO_UPDATE = Peer("dynamo-update-embedded", "Dynamo", f"{IN_MEMORY} -Dsiblings=true")
DYNAMO_RECORDS = Peer("dynamo-rocksdb-records-embedded", "Dynamo", RECORDS, warm_share=4)  # Records run the most code.
DYNAMO_RECORDS_CLIENT = replace(DYNAMO_RECORDS, name="dynamo-rocksdb-records", warm_share=5)
HAZELCAST_EMBEDDED = Peer("hazelcast-embedded", "Hazelcast")
DYNAMO_BUFFERED = Peer("dynamo-rocksdb-buffered-embedded", "Dynamo", BUFFERED)
IGNITE = Peer("ignite-persist-embedded", "Ignite", f"{FULL_JVM} -Dwal=LOG_ONLY")
IGNITE_FSYNC = Peer("ignite-fsync-embedded", "Ignite", f"{FULL_JVM} -Dwal=FSYNC", warm_share=2.5)
MONGO = Peer("mongodb", "Mongo", f"{FULL_JVM} -Dconnections={MANY_CALLERS}")
DYNAMO = Peer("dynamo", "Dynamo", IN_MEMORY)
HAZELCAST = Peer("hazelcast", "Hazelcast")
CASSANDRA = Peer("cassandra", "Cassandra")
BY_SIZE = {nodes: Peer(f"dynamo-{nodes}", "Dynamo", SMALL_JVM, nodes, keys_max=10_000, warm_share=(nodes + 1) / 25) for nodes in (3, 6, 12)}

# The clusters of a group are up at the same time, and take turns.
GROUPS = [[DYNAMO, HAZELCAST], [DYNAMO_BUFFERED, IGNITE], [DYNAMO_EMBEDDED, DYNAMO_UPDATE, HAZELCAST_EMBEDDED], [CASSANDRA]]
GROUPS += [[DYNAMO_RECORDS_CLIENT, MONGO], [DYNAMO_RECORDS, IGNITE_FSYNC]]
GROUPS += [[peer] for peer in BY_SIZE.values()]

A = Case("A", 0.5, samples=2)
C = Case("C", 1, samples=2)
DURABLE = [replace(case, name=f"{case.name}-durable", keys=20_000, samples=3) for case in (A, C)]
C_R1 = replace(C, name="C-r1", table="values/r1")
R1_W3 = [replace(case, name=f"{case.name}-r1w3", table="values/r1w3") for case in (A, C)]  # Hazelcast's guarantee
MANY = [replace(case, name=f"{case.name}-many", threads=MANY_CALLERS, virtual=True) for case in (A, C)]
DURABLE_MANY = [replace(case, name=f"{case.name}-many", threads=MANY_CALLERS, virtual=True, samples=2) for case in DURABLE]
# With the same callers on more connections, fewer messages would share a send.
LOAD_BY_SIZE = {nodes: [replace(case, name=f"{case.name}-{nodes}", threads=32 * nodes // 3) for case in (A, C)] for nodes in BY_SIZE}
PACED = Case("paced", 0.5, threads=128, rate=1000)
PAUSES = replace(PACED, name="pauses", pauses=(0.1, 0.02))
PAUSES_RECORDS = replace(PAUSES, name="pauses-records", table="records", keys=1000, value_bytes=75, rate=500)  # An update is two requests.
LONG_PAUSES = Case("long-pauses", 0.7, "mixed", keys=1000, threads=128, rate=150, pauses=(0.9, 0.1), lead=4, length=8)
ONE_CALLER = [replace(case, name=f"{case.name}-1", threads=1) for case in (A, C)]
COMMAND = Case("command", 1, keys=1000, command=True)
RING = replace(PACED, name="ring", rate=500, samples=2, length=2)
ANY = replace(RING, name="any", table="values/any")
RECORD = Case("record", 0, "records", keys=1000, value_bytes=75)  # 100 characters of Base64
COUNTER = Case("counter", 0, "counters", keys=1000, value_bytes=0)
HOT = replace(COUNTER, name="hot", keys=1)
HOT_PACED = replace(HOT, name="hot-paced", threads=128, rate=2000)

PAIRS = [
    Pair("Records, each write synced", "client ÷ MongoDB", DYNAMO_RECORDS_CLIENT, MONGO, DURABLE),
    Pair("Records, each write synced", "client ÷ MongoDB, 1,000 callers", DYNAMO_RECORDS_CLIENT, MONGO, DURABLE_MANY),
    Pair("Records, each write synced", "embedded ÷ Ignite FSYNC", DYNAMO_RECORDS, IGNITE_FSYNC, DURABLE),
    Pair("Records, each write synced", "embedded ÷ Ignite FSYNC, 1,000 callers", DYNAMO_RECORDS, IGNITE_FSYNC, DURABLE_MANY),
    Pair("Bytes on disk, not synced", "embedded ÷ Ignite LOG_ONLY", DYNAMO_BUFFERED, IGNITE, [A, C]),
    Pair("Bytes on disk, not synced", "embedded ÷ Ignite LOG_ONLY, 1,000 callers", DYNAMO_BUFFERED, IGNITE, MANY),
    Pair("Bytes in memory", "embedded ÷ Hazelcast", DYNAMO_EMBEDDED, HAZELCAST_EMBEDDED, [A, C]),
    Pair("Bytes in memory", "embedded ÷ Hazelcast, 1,000 callers", DYNAMO_EMBEDDED, HAZELCAST_EMBEDDED, MANY),
    Pair("Bytes in memory", "embedded, R = 1, W = 3 ÷ Hazelcast", DYNAMO_EMBEDDED, HAZELCAST_EMBEDDED, R1_W3),
    Pair("Bytes in memory", "embedded siblings ÷ Hazelcast", DYNAMO_UPDATE, HAZELCAST_EMBEDDED, [A, C]),
    Pair("Bytes in memory", "client ÷ Hazelcast's client", DYNAMO, HAZELCAST, [A, C]),
    Pair("Bytes in memory", "client ÷ Hazelcast's client, 1,000 callers", DYNAMO, HAZELCAST, MANY),
    Pair("Bytes in memory", "client ÷ Cassandra on disk", DYNAMO, CASSANDRA, [A, C]),
]

FILL = Case("fill", 0, job="fill")
PUT_ALL_COLD = Case("putAll-cold", 0, value_bytes=200, job="putAll")
PUT_ALL = replace(PUT_ALL_COLD, name="putAll", samples=12)  # The compilers are busy for most of them.
GET_ALL = replace(PUT_ALL_COLD, name="getAll", job="getAll", samples=12)
LOAD = replace(PUT_ALL_COLD, name="load", keys=200_000)
# The sizes that an application uses within a request.
SMALL_CALLS = [replace(case, name=f"{case.name}-{keys}", call_keys=keys, samples=4) for keys in (100, 1000, 10_000) for case in (PUT_ALL, GET_ALL)]
BACKUP, RESTORE = (replace(LOAD, name=job, job=job) for job in ("backup", "restore"))
# Each series gets fresh processes, and no warm-up. A job needs those before it, so they run with it.
SERIES = [[FILL], [PUT_ALL_COLD, PUT_ALL, GET_ALL, *SMALL_CALLS], [LOAD, BACKUP, RESTORE]]


def put_and_get(value_bytes, keys, threads=32):
    put = Case(f"put-{value_bytes}", 0, keys=keys, value_bytes=value_bytes, threads=threads)
    return put, replace(put, name=f"get-{value_bytes}", read_share=1)


VALUES = {
    "64 B": put_and_get(64, 10_000),
    "1 KiB": put_and_get(1024, 100_000),
    "32 KiB": put_and_get(32 * 1024, 1000),
    "1 MB": put_and_get(1_000_000, 32, threads=4),
}
_, LARGE_GET = VALUES["32 KiB"]
COPIES = [replace(case, name=f"copies-{verb}", copies=True) for verb, case in zip(("put", "get"), put_and_get(128 * 1024, 50, threads=1))]

# Each suite lists cases and the peers that run them, in the order in which they run.
SUITES = {
    "durable": [
        (DURABLE + DURABLE_MANY, [DYNAMO_RECORDS_CLIENT, MONGO, DYNAMO_RECORDS, IGNITE_FSYNC]),
    ],
    "basics": [
        ([A, C], [DYNAMO_EMBEDDED, DYNAMO_UPDATE, HAZELCAST_EMBEDDED, DYNAMO_BUFFERED, IGNITE, DYNAMO, HAZELCAST, CASSANDRA]),
        (MANY, [DYNAMO_EMBEDDED, HAZELCAST_EMBEDDED, DYNAMO_BUFFERED, IGNITE, DYNAMO, HAZELCAST]),
        (R1_W3, [DYNAMO_EMBEDDED, HAZELCAST_EMBEDDED]),
        ([C_R1], [DYNAMO]),
        (ONE_CALLER, [DYNAMO, HAZELCAST]),
        ([PACED], [DYNAMO, HAZELCAST, CASSANDRA]),
    ],
    "questions": [
        ([PACED], [DYNAMO, HAZELCAST, DYNAMO_EMBEDDED, DYNAMO_RECORDS, HAZELCAST_EMBEDDED]),
        ([RECORD, COUNTER, *(case for pair in VALUES.values() for case in pair)], [DYNAMO, HAZELCAST]),
        ([PAUSES], [DYNAMO, HAZELCAST, DYNAMO_EMBEDDED, HAZELCAST_EMBEDDED]),
        *((LOAD_BY_SIZE[nodes], [peer]) for nodes, peer in BY_SIZE.items()),
        ([RING, ANY], [BY_SIZE[6]]),
    ],
    "gaps": [
        ([HOT, HOT_PACED], [DYNAMO]),
        ([LARGE_GET], [DYNAMO, HAZELCAST]),
        (COPIES, [DYNAMO]),
        ([FILL, PUT_ALL_COLD, PUT_ALL, GET_ALL], [DYNAMO, HAZELCAST]),
        (SMALL_CALLS, [DYNAMO, HAZELCAST]),
        ([BACKUP, RESTORE], [DYNAMO]),
        ([PAUSES, PAUSES_RECORDS, LONG_PAUSES], [DYNAMO, HAZELCAST]),
        ([COMMAND], [DYNAMO]),
    ],
}

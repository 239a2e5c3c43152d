"""Prints the samples of a results file as Markdown tables. A cell shows all its samples, and a dash if it has none."""
import json
from statistics import mean

import plan
import ratios
from plan import A, C, C_R1, DYNAMO, DYNAMO_EMBEDDED, HAZELCAST, HAZELCAST_EMBEDDED

PERCENTILES = ("p50", "p99", "p99.9")

# The title of a row, our peer, and another one that reads only one copy.
STRONGER = [
    ("`DynamoClient` ÷ Hazelcast's client", DYNAMO, HAZELCAST),
    ("embedded, memory ÷ Hazelcast embedded", DYNAMO_EMBEDDED, HAZELCAST_EMBEDDED),
    ("the same with `update` on siblings", plan.DYNAMO_UPDATE, HAZELCAST_EMBEDDED),
    ("embedded, RocksDB `buffered` ÷ Ignite persistent", plan.DYNAMO_BUFFERED, plan.IGNITE),
]


class Results:
    """The samples of the last run of each peer and case."""

    def __init__(self, file, without_compilers):
        self.cells = {}
        for sample in map(json.loads, file.read_text().splitlines()):
            if without_compilers:
                sample["cpu_micros"] *= 1 - sample["compiler_share"]
            cell = sample["peer"], sample["case"]
            self.cells[cell] = [earlier for earlier in self.cells.get(cell, []) if earlier["run"] == sample["run"]] + [sample]

    def problems(self):
        return [f"{peer} {case}: {sample['errors']} errors and {sample['misses']} misses, {sample['operations']} operations answered"
                for (peer, case), samples in self.cells.items()
                for sample in samples if sample["errors"] or sample["misses"] or not sample["operations"]]

    def samples(self, peer, case):
        return self.cells.get((peer.name, case.name), [])

    def cell(self, peer, case, show):
        return "; ".join(map(show, self.samples(peer, case))) or "–"

    def cpu(self, peer, case):
        return self.cell(peer, case, lambda sample: f"{sample['cpu_micros']:,.0f}")

    def per_second(self, peer, case):
        return self.cell(peer, case, lambda sample: f"{sample['per_second']:,.0f}")

    def latencies(self, peer, case, figures=PERCENTILES, kinds=("read", "write")):
        """Returns a cell for each kind of operation, in milliseconds."""
        def show(micros):
            return " / ".join(f"{micros[figure] / 1000:.{2 if micros[figure] < 10_000 else 0}f}" for figure in figures)

        return [self.cell(peer, case, lambda sample: show(sample[kind])) for kind in kinds]

    def ratio(self, ours, our_case, theirs, their_case, figure="cpu_micros"):
        costs = [[sample[figure] for sample in self.samples(*cell)] for cell in ((ours, our_case), (theirs, their_case))]
        return f"{mean(costs[0]) / mean(costs[1]):.2f}" if all(costs) else "–"


def table(header, rows):
    for row in [header, ["---"] * len(header), *rows]:
        print(f"| {' | '.join(map(str, row))} |")
    print()


def print_ratios(results):
    def cells(pair):
        for ratio, runs in zip(ratios.measured(results, pair), ratios.published(pair)):
            yield from (ratios.span([ratio]), ratios.span(runs) if runs else "–")

    if rows := [[pair.name, *cells(pair)] for pair in plan.PAIRS if ratios.run_of(results, pair)]:
        table(["operations per second, Dynamo ÷ the other store", *(title for name in ratios.WORKLOADS for title in (name, "published runs"))], rows)


def print_durable(results):
    def compilers(peer, case):
        return results.cell(peer, case, lambda sample: f"{sample['compiler_share'] * 100:.0f}")

    [(_, peers)] = plan.SUITES["durable"]
    for title, cases in (("synced to disk", plan.DURABLE), ("synced to disk, 1,000 callers", plan.DURABLE_MANY)):
        table([title, "A, per second", "C, per second", "A, CPU µs", "C, CPU µs", "A, JIT compilers, % of the CPU", "C"],
              [[peer.name, *(figure(peer, case) for figure in (results.per_second, results.cpu, compilers) for case in cases)] for peer in peers])


def print_basics(results):
    def costs(ours, theirs, cases=(A, C)):
        return [results.ratio(ours, case, theirs, case) for case in cases]

    def figures(peer, cases):
        return [figure(peer, case) for figure in (results.cpu, results.per_second) for case in cases]

    table(["CPU for each operation, with the same quorum", "A", "C"],
          [["`DynamoClient`, R = 1 ÷ Hazelcast's client", "", results.ratio(DYNAMO, C_R1, HAZELCAST, C)],
           ["embedded, R = 1, W = 3 ÷ Hazelcast embedded", *costs(DYNAMO_EMBEDDED, HAZELCAST_EMBEDDED, plan.R1_W3)],
           ["`DynamoClient`, R = W = 2 ÷ Cassandra's driver", *costs(DYNAMO, plan.CASSANDRA)]])
    table(["we read two copies, and they read one", "A", "C"],
          [*([title, *costs(ours, theirs)] for title, ours, theirs in STRONGER),
           ["the clients with one caller", *costs(DYNAMO, HAZELCAST, plan.ONE_CALLER)]])

    (_, peers), (_, with_many), *_ = plan.SUITES["basics"]
    table(["the same with 1,000 callers", "A", "C"], [[title, *costs(ours, theirs, plan.MANY)] for title, ours, theirs in STRONGER if ours in with_many])

    titles = "A, CPU µs", "C, CPU µs", "A, per second", "C, per second"
    rows = [[peer.name, *figures(peer, (A, C))] for peer in peers]
    rows.append(["dynamo, R = 1", "", results.cpu(DYNAMO, C_R1), "", results.per_second(DYNAMO, C_R1)])
    rows += [[f"{peer.name}, R = 1, W = 3", *figures(peer, plan.R1_W3)] for peer in (DYNAMO_EMBEDDED, HAZELCAST_EMBEDDED)]
    table(["", *titles], rows)
    table(["1,000 callers", *titles], [[peer.name, *figures(peer, plan.MANY)] for peer in with_many])

    table(["A: p50 / p99 / p99.9, ms", "reads, 1,000 operations a second", "writes", "reads, 32 threads at full speed", "writes"],
          [[peer.name, *results.latencies(peer, plan.PACED), *results.latencies(peer, A)] for peer in (DYNAMO, HAZELCAST, plan.CASSANDRA)])


def print_questions(results):
    clients = DYNAMO, HAZELCAST
    table(["CPU µs, by the size of a value", "put: Dynamo", "Hazelcast", "get: Dynamo", "Hazelcast"],
          [[size, *(results.cpu(peer, case) for case in cases for peer in clients)] for size, cases in plan.VALUES.items()])

    table(["", "CPU µs: Dynamo", "Hazelcast", "per second: Dynamo", "Hazelcast"],
          [[title, *(results.cpu(peer, case) for peer in clients), *(results.per_second(peer, case) for peer in clients)]
           for title, case in (("set one of ten fields of a record", plan.RECORD), ("add to a counter", plan.COUNTER))])

    table(["1,000 operations a second: p50 / p99 / p99.9, ms", "reads", "writes", "reads while a member pauses", "writes"],
          [[peer.name, *results.latencies(peer, plan.PACED), *results.latencies(peer, plan.PAUSES)]
           for peer in (DYNAMO_EMBEDDED, plan.DYNAMO_RECORDS, HAZELCAST_EMBEDDED, *clients)])

    table(["nodes, without the optimizing compiler", "A, CPU µs", "C, CPU µs", "A, per second", "C, per second"],
          [[nodes, *(figure(peer, case) for figure in (results.cpu, results.per_second) for case in plan.LOAD_BY_SIZE[nodes])]
           for nodes, peer in plan.BY_SIZE.items()])

    six = plan.BY_SIZE[6]
    table(["six nodes, 500 operations a second, ms", "p99.9: reads", "writes", "mean: reads", "writes", "CPU µs"],
          [[title, *results.latencies(six, case, ["p99.9"]), *results.latencies(six, case, ["mean"]), results.cpu(six, case)]
           for title, case in (("the client asks any node", plan.ANY), ("the client knows the ring", plan.RING))])


def print_large_values(results):
    get = plan.LARGE_GET
    table(["get of 32 KiB, CPU µs: Dynamo", "Hazelcast", "ratio", "copies of 128 KiB on the heap: put", "get"],
          [[results.cpu(DYNAMO, get), results.cpu(HAZELCAST, get), results.ratio(DYNAMO, get, HAZELCAST, get),
            *(results.cell(DYNAMO, case, lambda sample: f"{sample['copies']:.1f}") for case in plan.COPIES)]])


def print_hot_counter(results):
    table(["adds to one counter", "per second", "failed", "CPU µs", "p50 / p99 / p99.9, ms"],
          [[title, "" if case.rate else results.per_second(DYNAMO, case), results.cell(DYNAMO, case, lambda sample: str(sample["errors"])),
            results.cpu(DYNAMO, case), results.latencies(DYNAMO, case)[1]]
           for title, case in (("32 threads", plan.HOT), ("2,000 a second", plan.HOT_PACED))])


def print_jobs(results):
    def seconds(peer, case):
        return results.cell(peer, case, lambda sample: f"{sample['seconds']:.1f}")

    def costs(*cells):
        return [results.ratio(*cells, figure) for figure in ("seconds", "cpu_micros")]

    rows = [[case.name, seconds(DYNAMO, case), seconds(HAZELCAST, case), results.cpu(DYNAMO, case), results.cpu(HAZELCAST, case),
             *costs(DYNAMO, case, HAZELCAST, case)] for series in plan.SERIES for case in series]
    rows.append(["restore ÷ backup", "", "", "", "", *costs(DYNAMO, plan.RESTORE, DYNAMO, plan.BACKUP)])
    table(["", "seconds: Dynamo", "Hazelcast", "CPU µs for each key: Dynamo", "Hazelcast", "ratio of the time", "of the CPU"], rows)


def print_pauses(results):
    titles = {plan.PAUSES: "values, last write wins: Dynamo's puts stay with the first primary", plan.PAUSES_RECORDS: "records, at half the rate: its updates move"}
    table(["while a member pauses: p50 / p99 / p99.9, ms", "Dynamo: reads", "writes", "Hazelcast: reads", "writes"],
          [[title, *results.latencies(DYNAMO, case), *results.latencies(HAZELCAST, case)] for case, title in titles.items()])
    table(["all calls: p50 / p99 / p99.9, ms", "Dynamo", "Hazelcast"],
          [["a member stops for 900 ms of each second", *(results.latencies(peer, plan.LONG_PAUSES, kinds=["all"])[0] for peer in (DYNAMO, HAZELCAST))]])


def print_command(results):
    table(["`dynamo get`, seconds", "`java -jar`", "the launcher, first run", "later runs"],
          [["the whole command", *(results.cell(DYNAMO, plan.COMMAND, lambda sample: f"{sample[way]:.2f}") for way in ("jar", "first", "later"))]])


def print_gaps(results):
    print_jobs(results)
    print_hot_counter(results)
    print_large_values(results)
    print_pauses(results)
    print_command(results)


PRINTERS = {"durable": print_durable, "basics": print_basics, "questions": print_questions, "gaps": print_gaps}

"""Divides Dynamo's operations per second by those of other stores, and keeps the ratios of all published runs."""
import csv
import time
from pathlib import Path
from statistics import mean

import plan

FILE = Path(__file__).with_name("ratios.csv")
WORKLOADS = ("50% writes", "reads only")


def read():
    with FILE.open(encoding="utf-8", newline="") as file:
        return list(csv.DictReader(file))


def published(pair):
    """Returns, for each workload, the ratios of all published samples."""
    rows = [row for row in read() if row["pair"] == pair.name]
    return [[float(row[workload]) for row in rows] for workload in WORKLOADS]


def samples(results, pair):
    return [[results.samples(peer, case) for peer in (pair.ours, pair.theirs)] for case in pair.cases]


def run_of(results, pair):
    """Returns the start time of the run that measured a pair, or None unless one run has taken all its samples."""
    cells = [(case, cell) for case, both in zip(pair.cases, samples(results, pair)) for cell in both]
    runs = {sample["run"] for _, cell in cells for sample in cell}
    return runs.pop() if len(runs) == 1 and all(len(cell) == case.samples for case, cell in cells) else None


def measured(results, pair):
    """Returns, for each workload, the ratio of the mean rates."""
    return [mean(sample["per_second"] for sample in ours) / mean(sample["per_second"] for sample in theirs) for ours, theirs in samples(results, pair)]


def by_sample(results, pair):
    """Returns the ratios of both workloads for each round, in which each store has one sample."""
    return zip(*([one["per_second"] / other["per_second"] for one, other in zip(ours, theirs)] for ours, theirs in samples(results, pair)))


def span(ratios):
    """Formats the range of some ratios."""
    ends = (f"{ratio:.2g}" if ratio < 1 else f"{ratio:.1f}" for ratio in (min(ratios), max(ratios)))
    return " to ".join(dict.fromkeys(ends))


def publish(results):
    """Adds each pair that was measured completely to the published runs, unless it is there already."""
    rows = {(row["run"], row["pair"], row["sample"]): [row[workload] for workload in WORKLOADS] for row in read()}
    for pair in plan.PAIRS:
        if start := run_of(results, pair):
            run = time.strftime("%Y-%m-%d %H:%M", time.gmtime(start))
            for number, both in enumerate(by_sample(results, pair), start=1):
                rows.setdefault((run, pair.name, str(number)), [f"{ratio:.4f}" for ratio in both])
    with FILE.open("w", encoding="utf-8", newline="") as file:
        csv.writer(file, lineterminator="\n").writerows([("run", "pair", "sample", *WORKLOADS), *((*key, *ratios) for key, ratios in rows.items())])

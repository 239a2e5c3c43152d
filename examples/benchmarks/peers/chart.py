"""Draws the published ratios of each pair of stores as an SVG chart, on a logarithmic scale."""
from itertools import groupby
from math import ceil, floor, log2

import plan
import ratios

WIDTH, ROW, TOP = 980, 28, 84
PANELS, PANEL_WIDTH = (350, 680), 280  # the left edge for each workload
FRACTIONS = {-1: "½", -2: "¼", -3: "⅛"}


def text(x, y, content, weight="normal", anchor="start"):
    return f'<text x="{x:.0f}" y="{y}" font-weight="{weight}" text-anchor="{anchor}">{content}</text>'


def scale_for(runs):
    """Returns the exponents of the ticks: from ¼ to 16, or further if a ratio needs it."""
    ends = [0.25, 16, *runs]
    return range(floor(log2(min(ends))), ceil(log2(max(ends))) + 1)


def position(scale, left, ratio):
    return left + PANEL_WIDTH * (log2(ratio) - scale[0]) / (scale[-1] - scale[0])


def axis(scale, left, title, bottom):
    parts = [text(left, TOP - 22, title.capitalize(), "bold")]
    for exponent in scale:
        tick = 2**exponent
        x, label = position(scale, left, tick), tick if tick >= 1 else FRACTIONS.get(exponent, f"1/{2**-exponent}")
        parts += [f'<path d="M{x:.0f} {TOP - 12}V{bottom}" stroke="{"#1a212b" if tick == 1 else "#e1e5ea"}"/>', text(x, bottom + 18, label, anchor="middle")]
    return parts


def dots(scale, left, y, runs):
    """Draws a dot for each sample, and a band over their range. The label stays clear of the line at 1, and of the edge."""
    low, high = position(scale, left, min(runs)), position(scale, left, max(runs))
    start = max(high, position(scale, left, 1)) + 10
    is_left = start > left + PANEL_WIDTH - 70
    return [f'<path d="M{low:.0f} {y - 5}H{high:.0f}" stroke="#bcd5f5" stroke-width="14" stroke-linecap="round"/>',
            *(f'<circle cx="{position(scale, left, ratio):.0f}" cy="{y - 5}" r="3.5" fill="#1d5fb8"/>' for ratio in runs),
            text(low - 10 if is_left else start, y, ratios.span(runs), anchor="end" if is_left else "start")]


def draw():
    """Returns the chart. It leaves out the pairs that have no published run."""
    shown = [pair for pair in plan.PAIRS if any(ratios.published(pair))]
    scale = scale_for(ratio for pair in shown for runs in ratios.published(pair) for ratio in runs)
    rows, y = [], TOP + 6
    for title, pairs in groupby(shown, lambda pair: pair.kind):
        rows.append(text(16, y, title, "bold"))
        for pair in pairs:
            y += ROW
            rows.append(text(16, y, pair.name))
            for left, runs in zip(PANELS, ratios.published(pair)):
                rows += dots(scale, left, y, runs)
        y += ROW + 8
    axes = [part for left, title in zip(PANELS, ratios.WORKLOADS) for part in axis(scale, left, title, y - ROW + 8)]
    title = text(16, 26, "Dynamo's operations per second ÷ those of the other store. Above 1, Dynamo is faster. Each dot is one sample.")
    return "\n".join([f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{y + 12}" viewBox="0 0 {WIDTH} {y + 12}"'
                      ' font-family="sans-serif" font-size="14" fill="#1a212b">', '<rect width="100%" height="100%" fill="#fff"/>',
                      title, *axes, *rows, "</svg>\n"])

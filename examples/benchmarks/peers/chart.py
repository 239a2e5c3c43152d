"""Draws the operations per second of each peer as an SVG bar chart."""
from statistics import mean

import plan

GROUPS = {
    "Embedded, in memory": {"Dynamo": plan.DYNAMO_EMBEDDED, "Dynamo, keeping siblings": plan.DYNAMO_UPDATE, "Hazelcast": plan.HAZELCAST_EMBEDDED},
    "Embedded, on disk": {"Dynamo on RocksDB": plan.DYNAMO_BUFFERED, "Ignite": plan.IGNITE},
    "Remote client": {"Dynamo": plan.DYNAMO, "Hazelcast": plan.HAZELCAST, "Cassandra, on disk": plan.CASSANDRA},
}
# The title, the case and the left edge of each panel.
PANELS = [("50% writes", plan.A, 220), ("Reads only", plan.C, 530)]
WIDTH, BAR_MAX, ROW = 850, 240, 24


def text(x, y, content, weight="normal"):
    return f'<text x="{x:.0f}" y="{y}" font-weight="{weight}">{content}</text>'


def bar(x, y, rates, scale, is_ours):
    """The bar is the mean of the samples, and the line their range."""
    if not rates:
        return text(x, y, "not measured")
    return (f'<rect x="{x}" y="{y - 14}" width="{mean(rates) * scale:.0f}" height="18" fill="{"#3b82e0" if is_ours else "#b4bcc6"}"/>'
            f'<path d="M{x + min(rates) * scale:.0f} {y - 5}H{x + max(rates) * scale:.0f}" stroke="#1a212b" stroke-width="2"/>'
            + text(x + max(rates) * scale + 6, y, f"{round(mean(rates), -2):,.0f}"))


def draw(results):
    rates = {(peer, case): [sample["per_second"] for sample in results.samples(peer, case)]
             for peers in GROUPS.values() for peer in peers.values() for _, case, _ in PANELS}
    scale = BAR_MAX / max((rate for samples in rates.values() for rate in samples), default=1)
    parts = [text(16, 26, "Operations per second (more is better). The thin lines show the range of the samples.")]
    parts += [text(x, 60, title, "bold") for title, _, x in PANELS]
    y = 60
    for title, peers in GROUPS.items():
        parts.append(text(16, y, title, "bold"))
        for name, peer in peers.items():
            y += ROW
            parts.append(text(16, y, name))
            parts += [bar(x, y, rates[peer, case], scale, peer.store == "Dynamo") for _, case, x in PANELS]
        y += ROW + 12
    return "\n".join([f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{y - 16}" viewBox="0 0 {WIDTH} {y - 16}"'
                      ' font-family="sans-serif" font-size="14" fill="#1a212b">', '<rect width="100%" height="100%" fill="#fff"/>', *parts, "</svg>\n"])

// @ts-check
// Draws the ring, the nodes inside it, and the messages that travel between them during a replay.
// The "band" is the circle of partitions, rotated so that the selected key is at the top. The "lens" magnifies the
// partitions that follow the key. "Chips" label a node's versions, and "whispers" are the dots of background traffic.
// A "turn" is an angle from 0 to 1. A "story" is a request or a data transfer whose messages are replayed as "packets".
import { chevron, colour, curve, h, initials, isStill, onColour, polar, s, slice, whenReleased } from "./draw.js";
import { carried } from "./message.js";

const BAND = 10; // the thickness of the band, in pixels
const LENS = 26; // the thickness of the lens
const GAP = 9; // the distance between the band and the lens
const DOTS_MAX = 500; // with more keys, their dots are drawn as one path and cannot be clicked
const CROSSES_MAX = 12; // with more cut links, the crosses would overlap and are omitted
const CHIPS_MAX = 3; // a node with more versions shows only their number
const CELL = 0.044; // the width of a partition in the lens, in turns

/**
 * @param {HTMLElement} root @param {import("./cluster.js").Cluster} cluster @param {{pick: Function, open: Function, power: Function, cut: Function, inspect: Function}} act @param {any} player
 * @param {any} [regions] places the nodes on a map of regions, and draws that map; only the example has one
 */
export function createRing(root, cluster, act, player, regions) {
  const layers = Object.fromEntries(["map", "sides", "band", "links", "whispers", "quorum", "lens", "packets"].map((name) => [name, s("g", { class: name })]));
  const list = h("ul", { class: "nodes", "aria-label": "Nodes" });
  const below = s("svg", { "aria-hidden": "true" }, layers.map, layers.sides, layers.band, layers.links, layers.whispers, layers.quorum, layers.lens);
  const above = s("svg", { class: "above", "aria-hidden": "true" }, layers.packets);
  root.append(below, list, above);
  // `next`: the previewed owners. `shown`: the versions drawn at each node. `turn`: the band's rotation, in degrees.
  const view = { key: "", next: /** @type {string[] | undefined} */ (undefined), shown: {}, turn: 0, moving: new Set(), highlighted: "", size: geometry(root, cluster.ids) };
  const items = new Map();
  const marks = s("g", { class: "marks" });

  new ResizeObserver(() => draw()).observe(root);

  function draw() {
    view.size = geometry(root, seating(cluster), regions?.turn);
    root.style.setProperty("--middle", `${view.size.middle[0]}px ${view.size.middle[1]}px`);
    root.classList.toggle("small", view.size.radius < 200);
    if (regions) layers.map.replaceChildren(regions.draw(view.size));
    drawBand();
    drawMarks();
    drawLens();
    whenReleased(layers.links, drawLinks);
    drawNodes();
  }

  function drawBand() {
    const { x, y } = view.size;
    // The band is the most expensive part to draw and rarely changes, so it is rebuilt only when its inputs change.
    const state = [x, y, cluster.owners, view.next ?? cluster.next, cluster.spots];
    if (state.some((part, i) => part !== view.band?.[i])) { view.band = state; layers.band.replaceChildren(...band()); highlightNode(view.highlighted); }
    const aim = -360 * cluster.turnOf(view.key);
    layers.band.style.transition = view.turned ? "" : "none";
    view.turned = true; // only the first rotation is not animated
    view.turn += ((aim - view.turn) % 360 + 540) % 360 - 180; // rotate the shorter way round
    layers.band.style.transformOrigin = `${x}px ${y}px`;
    layers.band.style.transform = `rotate(${view.turn}deg)`;
  }

  function band() {
    const { x, y, radius } = view.size;
    const count = cluster.owners.length;
    const pieces = Object.fromEntries(cluster.ids.map((id) => [id, []]));
    cluster.owners.forEach((owner, p) => pieces[owner]?.push(slice(x, y, radius - BAND, radius, (p + 0.1) / count, (p + 0.9) / count)));
    const paths = cluster.ids.map((id) => s("path", { fill: colour(id), "data-node": id, d: pieces[id].join("") }));
    // Partitions that are moving, or would move in a preview, are highlighted in the colour of their next owner.
    const moves = new Map();
    (view.next ?? cluster.next).forEach((next, p) => { if (next !== cluster.owners[p]) moves.set(next, (moves.get(next) ?? "") + slice(x, y, radius - BAND - 5, radius + 3, (p + 0.05) / count, (p + 0.95) / count)); });
    const taken = [...moves].map(([id, d]) => s("path", { class: "taken", fill: colour(id), d }));
    const spot = (turn) => polar(x, y, radius - BAND - 8, turn);
    // `cluster.spots` lists the keys that are drawn as dots.
    const dots = cluster.spots.length > DOTS_MAX
      ? [s("path", { class: "dots", d: turns().map((turn) => `M${spot(turn).map((value) => value.toFixed(1)).join(" ")}h0`).join("") })]
      : cluster.spots.map((key) => {
        const [cx, cy] = spot(cluster.keys.get(key));
        return s("circle", { cx, cy, r: 3, class: "dot", onclick: () => act.pick(key) }, s("title", {}, key));
      });
    return [...paths, ...taken, ...dots, marks];
  }

  /** Marks the partitions whose replicas differ, and the keys of the latest background writes. */
  function drawMarks() {
    const { x, y, radius } = view.size;
    const count = cluster.owners.length;
    const differing = (cluster.wholeRing?.differing ?? []).map((p) => slice(x, y, radius + 2, radius + GAP - 1, p / count, (p + 1) / count));
    const written = (cluster.workload?.running ? cluster.written : []).map((turn) => polar(x, y, radius - BAND - 8, turn));
    marks.replaceChildren(...differing.map((d) => s("path", { class: "differs", d })), ...written.map(([cx, cy]) => s("circle", { class: "written", cx, cy, r: 6 })));
  }

  /** Returns the keys' positions. If the server could not list all keys, the positions cover the ring evenly. */
  function turns() {
    return cluster.hasAllKeys ? cluster.spots.map((key) => cluster.keys.get(key)) : Array.from({ length: 2 * DOTS_MAX }, (_, i) => i / (2 * DOTS_MAX));
  }

  /** Magnifies the partitions clockwise from the key, whose owners form its preference list. */
  function drawLens() {
    const { x, y, radius } = view.size;
    const count = cluster.owners.length;
    const [turn, partition] = [cluster.turnOf(view.key), cluster.partitionOf(view.key)];
    const primaries = cluster.primaries(view.key);
    const inner = radius + GAP;
    const outer = inner + LENS;
    const seen = new Set();
    const begin = -(turn * count - partition) * CELL; // start so far back that the key lies at the top
    // Show enough partitions to include the primaries and two fallbacks. A node that appears again is not counted.
    const distinctOwners = (steps) => new Set(Array.from({ length: steps }, (_, i) => cluster.owners[(partition + i) % count])).size;
    const stepsToReach = (wanted) => { let steps = wanted; while (distinctOwners(steps) < wanted && steps < 7) steps++; return steps; };
    const steps = stepsToReach(Math.min(cluster.ids.length, primaries.length + 2));
    const cells = Array.from({ length: steps }, (_, i) => {
      const id = cluster.owners[(partition + i) % count];
      const isRepeated = seen.has(id);
      seen.add(id);
      const from = begin + i * CELL;
      const [tx, ty] = polar(x, y, (inner + outer) / 2, from + CELL / 2 + (i ? 3 : 1) / (2 * Math.PI * radius));
      const isPrimary = primaries.includes(id) && !isRepeated;
      const down = !cluster.isUp(id);
      return s("g", { class: `cell ${isPrimary ? "keeps" : ""} ${isRepeated ? "again" : ""} ${down ? "down" : ""}`, style: `--c:${colour(id)};--on:${onColour(id)}` },
        s("path", { d: chevron(x, y, inner, outer, from + 0.0014, from + CELL - 0.0014, 8 / (2 * Math.PI * radius), i === 0) }),
        s("text", { x: tx, y: ty + 5, "text-anchor": "middle" }, initials(id)));
    });
    const primariesWidth = stepsToReach(primaries.length) * CELL;
    // The key's name is on a "flag" above the ring, at 7.9 pixels per character. Captions begin to its right.
    const afterFlag = (Math.min(view.key.length, 20) * 7.9 + 48) / 2 / (2 * Math.PI * (outer + 7));
    const small = radius < 200;
    const arcs = [["keeps", Math.max(begin, afterFlag), begin + primariesWidth, primaries.length === 1 ? "replica" : small ? "replicas" : `${primaries.length} replicas`], ["next", begin + primariesWidth, begin + steps * CELL, steps * CELL - primariesWidth > CELL * 1.5 ? (small ? "fallbacks" : "fallback nodes") : ""]];
    const words = arcs.filter(([, , , text]) => text).flatMap(([name, from, to, text]) => [
      s("path", { id: `arc-${name}`, d: curve(x, y, outer + 7, +from, +to), fill: "none" }),
      s("text", { class: "arc-text" }, s("textPath", { href: `#arc-${name}`, startOffset: name === "next" ? "50%" : 0, "text-anchor": name === "next" ? "middle" : "start" }, text)),
    ]);
    const label = view.key.length > 20 ? `${view.key.slice(0, 19)}…` : view.key;
    const width = label.length * 7.9 + 22;
    const top = y - outer;
    const flag = s("g", { class: "flag" },
      s("path", { d: `M${x} ${top - 12}v9` }),
      s("rect", { x: x - width / 2, y: top - 36, width, height: 24, rx: 12 }),
      s("text", { x, y: top - 19.5, "text-anchor": "middle" }, label));
    const wedge = s("path", { class: "wedge", d: wedgePath(x, y, radius + 1, inner - 1, begin / CELL / count, begin / CELL / count + steps / count, begin, begin + steps * CELL) });
    const here = cluster.keys.has(view.key) ? [s("circle", { class: "here", cx: x, cy: y - radius + BAND + 8, r: 4 })] : [];
    // With few partitions, the wedge between the band and the lens would cover much of the ring.
    layers.lens.replaceChildren(...(steps / count < 0.2 ? [wedge] : []), ...cells, ...words, flag, ...here);
  }

  function drawLinks() {
    const { ids, cuts } = cluster;
    const bad = new Set(cluster.faults.map(({ from, to }) => cluster.link(from, to)));
    // The map of regions shows a network partition in its own way.
    const sides = regions ? [] : cluster.sides;
    layers.sides.replaceChildren(...sides.map((side, i) =>
      s("path", { class: "side", style: `--c:var(--node-${"ebcd"[i % 4]})`, "stroke-width": 2 * view.size.disc + 24, d: `M${side.map(view.size.at).join("L")}Z` })));
    const lines = ids.flatMap((a, i) => ids.slice(i + 1).flatMap((b) => {
      const isCut = cuts.has(cluster.link(a, b));
      const isApart = sides.some((side) => side.includes(a) !== side.includes(b));
      const isBad = bad.has(cluster.link(a, b));
      if (ids.length > 8 && !isBad) return [];
      const [from, to] = [view.size.at(a), view.size.at(b)];
      const dead = !cluster.isUp(a) || !cluster.isUp(b);
      const line = { x1: from[0], y1: from[1], x2: to[0], y2: to[1] };
      const [mx, my] = [(from[0] + to[0]) / 2, (from[1] + to[1]) / 2];
      return s("g", { class: `link ${isCut ? "cut" : isBad ? "slow" : ""} ${dead ? "dead" : ""} ${isApart ? "apart" : ""}`, onclick: () => act.cut(a, b) },
        s("line", line), s("line", { ...line, class: "hit" }), isCut && !isApart && cuts.size <= CROSSES_MAX && s("path", { class: "cross", d: `M${mx - 5} ${my - 5}l10 10m0-10l-10 10` }),
        s("title", {}, isCut ? `Restore the link ${a}–${b}` : `Cut the link ${a}–${b}`));
    }));
    layers.links.replaceChildren(...lines);
  }

  function drawNodes() {
    for (const [id, item] of items) if (!cluster.ids.includes(id)) { item.remove(); items.delete(id); }
    list.classList.toggle("many", cluster.ids.length > 8);
    for (const id of cluster.ids) {
      if (!items.has(id)) {
        const item = h("li", { class: "node", style: `--c:${colour(id)};--on:${onColour(id)}` },
          h("button", { type: "button", class: "disc", onclick: () => act.open(id), onpointerenter: () => highlightNode(id), onpointerleave: () => highlightNode("") }, initials(id)),
          h("div", { class: "chips" }),
          id !== initials(id) && h("div", { class: "id", title: id }, id),
          h("button", { type: "button", class: "power", "data-node": id, onclick: () => act.power(id) }));
        items.set(id, item);
        list.append(item);
      }
      drawNode(id);
    }
  }

  function drawNode(id) {
    const item = items.get(id);
    const [x, y] = view.size.at(id);
    const up = cluster.isUp(id);
    const { own = [], old = false, hint = null } = view.shown[id] ?? {};
    item.style.left = `${x}px`;
    item.style.top = `${y}px`;
    item.style.setProperty("--size", `${view.size.disc * 2}px`);
    const [inX, inY] = inward(view.size, x, y);
    item.style.setProperty("--in-x", String(inX));
    item.style.setProperty("--in-y", String(inY));
    item.classList.toggle("down", !up);
    item.classList.toggle("entry", view.entry === id);
    const chips = cluster.isUnseen(id) ? [h("span", { class: "chip unseen" }, "not seen")] : [
      ...chipLabels(own).map((name) => h("span", { class: `chip ${old ? "old" : own.length > 1 ? "sibling" : ""}` }, name)),
      ...(hint ? [h("span", { class: "chip hint" }, `${chipLabels(hint.versions).join(" ")} for ${hint.for.map(initials).join(", ")}`)] : []),
    ];
    item.querySelector(".chips").replaceChildren(...chips);
    const holds = (own.length ? own.map(({ name }) => name) : chips.map((chip) => chip.textContent)).join(", ");
    const more = cluster.isUnseen(id) ? ", not seen" : holds ? `, holds ${holds}` : "";
    item.querySelector(".disc").setAttribute("aria-label", `Node ${id}${regions ? ` in ${regions.zoneOf(id)}` : ""}, ${up ? "up" : "down"}${more}`);
    const power = item.querySelector(".power");
    power.textContent = up ? "Kill" : cluster.isPaused(id) ? "Resume" : "Restart";
    power.setAttribute("aria-label", `${power.textContent} ${id}`);
  }

  function highlightNode(id) {
    view.highlighted = id;
    for (const path of layers.band.querySelectorAll("path[data-node]")) path.classList.toggle("faint", !!id && path.dataset.node !== id);
  }

  /** Redraws the ring with the versions of the key that the nodes currently hold. */
  function sync() {
    view.shown = cluster.holdings(view.key);
    draw();
  }

  // --- animation

  const spot = (id) => (id === "you" ? [view.size.x, view.size.y - view.size.radius - GAP - LENS - 24] : view.size.at(id));

  /** Returns the ends of a message's path. They lie at the rims of the nodes, so that no node hides the message. */
  function edges(a, b, { from, to }) {
    const length = Math.hypot(b[0] - a[0], b[1] - a[1]) || 1;
    const inward = (id) => (id === "you" ? 0 : view.size.disc + 8) / length;
    const between = (part) => [a[0] + (b[0] - a[0]) * part, a[1] + (b[1] - a[1]) * part];
    return [between(inward(from)), between(1 - inward(to))];
  }

  function packet(story, message) {
    const names = chipLabels(carried(cluster, story, message)).join(" ");
    const text = message.text ?? (message.hint ? `for ${message.hint}` : names);
    const width = text ? text.length * 7.2 + 14 : 12;
    const shape = text
      ? [s("rect", { x: -width / 2, y: -11, width, height: 22, rx: 6 }), s("text", { y: 4.5, "text-anchor": "middle" }, text)]
      : [s("circle", { r: 5 })];
    return s("g", { class: `packet ${message.what} ${message.hint ? "hint" : ""}`, visibility: "hidden", onclick: (event) => act.inspect(story, message, event.currentTarget) }, ...shape);
  }

  /** Replays a story in slow motion. `frame` is called with the current time of the story. */
  function play(story, { millis = 2200, frame = (_) => {} } = {}) {
    // `before` has the nodes' versions at the start, and is kept for replaying the story again. If this story
    // interrupts another one, it starts from the versions with which that one would have ended (`view.outcome`).
    story.before ??= view.outcome ?? { ...view.shown };
    player.stop();
    view.outcome = cluster.holdings(view.key);
    const isParticipant = (id) => id === "you" || cluster.ids.includes(id);
    const flights = story.messages.filter(({ from, to }) => isParticipant(from) && isParticipant(to)).map((message) => ({ message, element: packet(story, message) }));
    layers.packets.replaceChildren(...flights.map(({ element }) => element));
    return player.play({
      millis,
      draw(part) {
        const t = part * story.endAt;
        for (const flight of flights) movePacket(flight, t);
        drawHoldings(story, t);
        drawQuorum(story, t);
        frame(t);
      },
      end() {
        layers.packets.replaceChildren();
        layers.quorum.replaceChildren();
        frame(Infinity);
        view.outcome = null;
        sync();
        story.after ??= { ...view.shown };
      },
    });
  }

  /** Shows each node's earlier versions until a message arrives that can change them. */
  function drawHoldings(story, t) {
    const after = story.after ?? cluster.holdings(view.key);
    const reached = story.messages.filter(({ at, took, what, lost }) => at + took <= t && !lost && what !== "read").map(({ to }) => to);
    const shown = Object.fromEntries(cluster.ids.map((id) => [id, (reached.includes(id) ? after : story.before)[id]]));
    if (JSON.stringify(shown) === JSON.stringify(view.shown)) return;
    view.shown = shown;
    drawNodes();
  }

  function movePacket({ message, element }, t) {
    const part = (t - message.at) / message.took;
    const reach = message.lost ? 0.55 : 1;
    const isBetweenMembers = [message.from, message.to].every((id) => id === "you" || items.has(id)); // a node may have left since
    const shown = isBetweenMembers && part >= 0 && part < (message.lost ? 1.6 : 1);
    element.setAttribute("visibility", shown ? "visible" : "hidden");
    if (!shown) return;
    // A comparison has no direction: it is shown halfway.
    const eased = message.what === "compare" ? 0.5 : Math.min(1, part) ** 2 * (3 - 2 * Math.min(1, part)) * reach;
    const [from, to] = edges(spot(message.from), spot(message.to), message);
    element.setAttribute("transform", `translate(${from[0] + (to[0] - from[0]) * eased} ${from[1] + (to[1] - from[1]) * eased})`);
    element.style.opacity = message.lost && part > 0.8 ? String(Math.max(0, 1.6 - part)) : "1";
  }

  /** Draws one arc around the coordinator for each required response, and fills it when the response arrives. */
  function drawQuorum(story, t) {
    if (!items.has(story.coordinator) || !story.ok || t < story.start) { layers.quorum.replaceChildren(); return; }
    const need = story.kind !== "get" ? story.config.w : story.config.r;
    const have = story.acks.filter(({ at }) => at <= t).length;
    const [x, y] = view.size.at(story.coordinator);
    layers.quorum.replaceChildren(...Array.from({ length: need }, (_, i) =>
      s("path", { class: i < have ? "have" : "", d: curve(x, y, view.size.disc + 7, (i + 0.04) / need, (i + 0.96) / need - (need === 1 ? 0.001 : 0)) })));
  }

  function animateDot(ends, radius, name, delay = 0) {
    if (isStill() || document.hidden) return;
    const dot = s("circle", { r: radius, class: `whisper ${name}` });
    layers.whispers.append(dot);
    dot.animate(ends.map(([px, py]) => ({ transform: `translate(${px}px, ${py}px)` })), { duration: 700, delay, easing: "ease-in-out", fill: "both" }).finished.then(() => dot.remove());
  }

  /** Animates one round of gossip between these pairs of nodes. */
  function whisper(pairs) {
    for (const { from, to, isNews } of pairs) {
      if (cluster.ids.includes(from) && cluster.ids.includes(to)) animateDot(edges(spot(from), spot(to), { from, to }), isNews ? 6 : 3.5, isNews ? "news" : "");
    }
  }

  /** Animates background writes from their keys to the next N running nodes. With regions, it does nothing. */
  function flow(turns) {
    const { x, y, radius } = view.size;
    const { owners } = cluster;
    for (const [i, turn] of (regions ? [] : turns.slice(0, 4)).entries()) {
      const key = polar(x, y, radius - BAND - 8, turn - cluster.turnOf(view.key));
      const walk = new Set(owners.map((_, step) => owners[(Math.floor(turn * owners.length) + step) % owners.length]));
      for (const to of [...walk].filter((id) => cluster.isUp(id)).slice(0, cluster.config.n)) animateDot(edges(key, spot(to), { from: "you", to }), 4.5, "write", i * 120);
    }
  }

  return {
    whisper, flow, highlightNode,
    enter(id) { view.entry = id; drawNodes(); },
    play, stop: player.stop, sync, draw,
    /** Highlights the partitions that would move to these owners, or none if undefined. @param {string[]} [next] */
    preview(next) { view.next = next; drawBand(); },
    select(key) { view.key = key; sync(); },
    power: (id) => items.get(id)?.querySelector(".power"),
    disc: (id) => items.get(id)?.querySelector(".disc"),
  };
}

const chipLabels = (versions) => (versions.length > CHIPS_MAX ? [`${versions.length} versions`] : versions.map(({ name }) => name));

/** Returns the nodes in clockwise order: by id, unless that would interleave the sides of a network partition. */
function seating({ ids, sides }) {
  const sideOf = (id) => sides.find((side) => side.includes(id));
  const borders = ids.filter((id, i) => sideOf(id) !== sideOf(ids.at(i - 1))).length;
  return borders > sides.length ? sides.flat() : ids;
}

/** Returns the layout: the ring's centre and radius, a node's radius (`disc`), and each node's position (`at`). */
function geometry(root, ids, turn = (id) => ids.indexOf(id) / ids.length) {
  const { width, height } = root.getBoundingClientRect();
  const side = GAP + LENS + 20;
  const above = GAP + LENS + 44;
  const radius = Math.max(90, Math.min((width - side - 4) / 2, (height - above - 50) / 2));
  const x = (width - 2 * radius - side) / 2 + radius;
  const y = above + radius;
  const disc = ids.length > 8 ? Math.min(radius * 0.112, (Math.PI * 0.74 * radius) / ids.length - 4) : Math.max(21, Math.min(38, radius * 0.112));
  const middle = [x, y - radius * (ids.length > 8 ? 0 : radius < 200 ? 0.11 : 0.05)];
  const at = (id) => polar(middle[0], middle[1], radius * (ids.length > 8 ? 0.74 : radius < 200 ? 0.55 : 0.6), turn(id));
  return { x, y, radius, disc, middle, at };
}

/** Returns the unit vector from a node to the centre of all nodes. */
function inward({ middle }, x, y) {
  const [dx, dy] = [middle[0] - x, middle[1] - y];
  const length = Math.hypot(dx, dy) || 1;
  return [dx / length, dy / length];
}

/** Returns the shape that connects partitions on the band (turns a to b) with their cells in the lens (c to d). */
function wedgePath(x, y, inner, outer, a, b, c, d) {
  const steps = Array.from({ length: 25 }, (_, i) => i / 24);
  const spiral = (from, to) => steps.map((part) => polar(x, y, inner + (outer - inner) * part, from + (to - from) * part).map((value) => value.toFixed(1)).join(" "));
  return `M${spiral(b, d).join("L")}A${outer} ${outer} 0 0 0 ${spiral(a, c).reverse().join("L")}Z`;
}

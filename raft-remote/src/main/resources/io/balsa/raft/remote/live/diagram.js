import { paintTerm } from "./cluster.js";

const SVG = "http://www.w3.org/2000/svg";
const FLIGHT = 700; // milliseconds; in truth it is less than one
const QUIET_AFTER = 600;
const RADIUS = 44;
const still = matchMedia("(prefers-reduced-motion: reduce)");

/** Servers as circles, with what they say to one another on its way between them. */
export class Diagram {
  constructor(svg, cluster) {
    this.svg = svg;
    this.cluster = cluster;
    this.ids = "";
    this.circles = new Map();
    this.links = [];
  }

  draw() {
    const ids = this.cluster.ids;
    if (ids.join() !== this.ids) this.build(ids);
    for (const id of ids) this.drawServer(id);
    for (const link of this.links) {
      const quiet = !this.isHeard(link.a, link.b) && !this.isHeard(link.b, link.a);
      const { mode, self } = this.cluster.page;
      link.line.classList.toggle("quiet", quiet);
      link.line.classList.toggle("unknown", mode === "server" && link.a !== self && link.b !== self);
    }
    this.describe(ids);
  }

  build(ids) {
    this.ids = ids.join();
    this.circles.clear();
    this.links = [];
    this.svg.replaceChildren();
    ids.forEach((id, i) => {
      const angle = (2 * Math.PI * i) / ids.length - Math.PI / 2;
      const x = 200 + 142 * Math.cos(angle);
      const y = (ids.length === 3 ? 192 : 165) + (ids.length === 3 ? 142 : 116) * Math.sin(angle);
      this.circles.set(id, { x, y });
    });
    ids.forEach((a, i) => ids.slice(i + 1).forEach((b) => {
      const [from, to] = [this.circles.get(a), this.circles.get(b)];
      const line = add(this.svg, "line", { x1: from.x, y1: from.y, x2: to.x, y2: to.y, class: "link" });
      this.links.push({ a, b, line });
    }));
    this.flights = add(this.svg, "g", {});
    for (const id of ids) {
      const place = this.circles.get(id);
      const group = add(this.svg, "g", { class: "server", transform: `translate(${place.x} ${place.y})` });
      add(group, "circle", { r: RADIUS, class: "ground" });
      add(group, "circle", { r: RADIUS, class: "ring" });
      add(group, "circle", { r: RADIUS + 9, class: "cut" });
      add(group, "text", { y: 4, class: "number" }).textContent = id;
      place.role = add(group, "text", { y: 24, class: "role" });
      place.group = group;
    }
  }

  drawServer(id) {
    const { group, role } = this.circles.get(id);
    const condition = this.cluster.condition(id);
    const node = this.cluster.nodes.get(id);
    const isUp = condition === "running" || condition === "paused";
    const state = isUp ? this.cluster.role(id).replace("_", " ") : condition;
    role.textContent = condition === "paused" ? "paused" : state.replace("pre candidate", "candidate");
    group.setAttribute("class", `server ${condition} ${isUp ? this.cluster.role(id) : ""}`);
    group.classList.toggle("cut-off", this.cluster.isCutOff(id));
    paintTerm(group, node?.term);
  }

  describe(ids) {
    const words = ids.map((id) => `Node ${id}: ${this.circles.get(id).role.textContent}`
      + (this.cluster.isCutOff(id) ? ", partitioned" : "")).join(". ");
    if (this.svg.getAttribute("aria-label") !== words) this.svg.setAttribute("aria-label", words);
  }

  /** Shows what a server has sent since the last time. */
  send(node) {
    if (still.matches || document.hidden) return;
    for (const { peer, kind } of node.sent ?? []) this.fly(node.id, peer, kind, node.term, true);
    if (this.cluster.page.mode === "server") { // whose peers do not tell what they send
      for (const { peer, kind } of node.received ?? []) this.fly(peer, node.id, kind, node.term, false);
    }
  }

  async fly(from, to, kind, term, mayGetLost) {
    const [a, b] = [this.circles.get(from), this.circles.get(to)];
    if (!a || !b) return;
    const dot = add(this.flights, "circle", { r: 4, class: `flight ${looksOf(kind)}` });
    paintTerm(dot, term);
    const [dx, dy] = [b.x - a.x, b.y - a.y];
    const length = Math.hypot(dx, dy);
    const side = 6; // there and back beside one another
    const at = (share) => {
      const x = a.x + dx * share - (dy / length) * side;
      const y = a.y + dy * share + (dx / length) * side;
      return { transform: `translate(${x}px, ${y}px)` };
    };
    const edge = RADIUS / length;
    const sent = performance.now();
    const known = this.cluster.nodes.get(to)?.source === "self";
    const delay = dot.classList.contains("other") ? 50 : 0; // or it would hide behind what went at the same time
    const half = dot.animate([at(edge), at(0.5)], { delay, duration: FLIGHT / 2, fill: "both" });
    await half.finished;
    const lost = mayGetLost && known && (this.cluster.heard.get(`${to}<${from}`) ?? 0) < sent - 200;
    const end = lost ? { ...at(0.6), opacity: 0 } : at(1 - edge);
    await dot.animate([{ ...at(0.5), opacity: 1 }, { opacity: 1, ...end }], { duration: FLIGHT / 2, fill: "forwards" }).finished;
    dot.remove();
  }

  isHeard(to, from) {
    if (this.cluster.page.mode === "server" && to !== this.cluster.page.self) return false;
    return performance.now() - (this.cluster.heard.get(`${to}<${from}`) ?? -Infinity) < QUIET_AFTER;
  }
}

function looksOf(kind) {
  if (kind === "AppendEntries" || kind === "InstallSnapshot") return "entries";
  return /Vote/.test(kind) ? "vote" : "other";
}

function add(parent, name, attributes) {
  const element = document.createElementNS(SVG, name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, value);
  return parent.appendChild(element);
}

// What the stream has told so far. Nothing here draws.

const SILENT_AFTER = 1500; // milliseconds without a word from a server that tells of itself ten times in a second

export class Cluster {
  page = {};
  demo = null;
  disconnected = ""; // why the stream is lost
  now = 0; // when the stream last delivered: a silent stream says nothing about the servers
  nodes = new Map();
  labels = new Map(); // of entries that somebody wrote at a page, by index
  heard = new Map(); // when a server last had something from another, as "to<from"

  /** Begins anew: a stream first tells everything that it knows. */
  clear() {
    this.nodes.clear();
    this.labels.clear();
    this.heard.clear();
    this.demo = null;
    this.disconnected = "";
  }

  takeNode(node) {
    const before = node.source === "raft" ? {} : this.nodes.get(node.id) ?? {};
    const now = this.now;
    this.nodes.set(node.id, { ...before, ...node, at: now });
    for (const message of node.received ?? []) this.heard.set(`${node.id}<${message.peer}`, now);
  }

  takeWritten({ index, key, value }) {
    this.labels.set(index, { key, value });
    if (this.labels.size > 200) this.labels.delete(this.labels.keys().next().value);
  }

  get ids() {
    const ids = new Set([...this.nodes.keys(), ...Object.keys(this.demo?.servers ?? {}).map(Number)]);
    const members = this.page.mode === "server" ? this.nodes.get(this.page.self)?.members : undefined;
    return [...ids].filter((id) => id === this.page.self || (members?.includes(id) ?? true)).sort((a, b) => a - b);
  }

  /** running, starting, paused, killed, stopped in a running process, silent if nobody knows why, or unknown: a follower hears of the leader only. */
  condition(id) {
    if (this.disconnected) return "unknown";
    const told = this.demo?.servers[id]?.condition;
    if (told && told !== "running") return told;
    const node = this.nodes.get(id);
    if (!node || node.source === "silent" || this.now - node.at > SILENT_AFTER) return "silent";
    if (node.live === false) return "stopped";
    if (node.source === "raft" && node.id !== this.leader) {
      return node.contactMillis === undefined ? "unknown" : node.contactMillis > SILENT_AFTER ? "silent" : "running";
    }
    return "running";
  }

  isCutOff(id) {
    return this.demo?.servers[id]?.cutOff ?? false;
  }

  /** Whether others can hear it and it can hear them, as far as is known. */
  takesPart(id) {
    return this.condition(id) === "running" && !this.isCutOff(id);
  }

  role(id) {
    const role = this.nodes.get(id)?.role ?? "";
    return role === "leader" && this.demo && id !== this.leader ? "stale_leader" : role;
  }

  get majority() {
    return Math.floor(this.ids.length / 2) + 1;
  }

  /** Who leads a majority: not one who is cut off and does not know yet. */
  get leader() {
    if (this.page.mode === "server") return this.nodes.get(this.page.self)?.leader ?? 0;
    const present = this.ids.filter((id) => this.takesPart(id)).map((id) => this.nodes.get(id));
    if (present.length < this.majority) return 0;
    return present.filter((node) => node.role === "leader").sort((a, b) => b.term - a.term)[0]?.id ?? 0;
  }

  get commit() {
    return Math.max(0, ...[...this.nodes.values()].map((node) => node.commit ?? 0));
  }

  get last() {
    return Math.max(0, ...[...this.nodes.values()].map((node) => node.last ?? 0));
  }

  /** The term of an entry, or 0. What is committed is the same in all logs, so others may know it, too. */
  termOf(id, index) {
    const node = this.nodes.get(id);
    const own = termIn(node, index);
    if (own || index > (node?.commit ?? 0)) return own;
    for (const other of this.nodes.values()) {
      const term = index <= other.commit ? termIn(other, index) : 0;
      if (term) return term;
    }
    return 0;
  }
}

function termIn(node, index) {
  let term = 0;
  for (const [first, of] of node?.terms ?? []) if (first <= index) term = of;
  return index <= (node?.last ?? 0) ? term : 0;
}

const HUES = [255, 62, 155, 315, 205, 110, 285]; // no red, which means a problem

/** Colours an element, by the variable that the style sheet makes colours of. */
export function paintTerm(element, term) {
  element.classList.toggle("no-term", !term);
  const hue = String(HUES[(term ?? 0) % HUES.length]);
  if (element.dataset.hue === hue) return;
  element.dataset.hue = hue;
  element.style.setProperty("--hue", hue);
}

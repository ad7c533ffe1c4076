import { paintTerm } from "./cluster.js";

const STRIDE = 46; // pixels that an entry takes

const ACTIONS = {
  pause: { label: "Pause", title: "suspends the process" },
  continue: { label: "Resume", title: "resumes the process" },
  kill: { label: "Kill", title: "kills the process" },
  restart: { label: "Restart", title: "restarts the node with its data" },
  cut: { label: "Partition", title: "drops all messages to and from the node" },
  heal: { label: "Reconnect", title: "heals the partition" },
};

/** For each server: what it is, the end of its log, and what can be done to it. */
export class Logs {
  constructor(parent, cluster, order) {
    this.parent = parent;
    this.cluster = cluster;
    this.order = order;
    this.rows = new Map();
  }

  draw() {
    const ids = this.cluster.ids;
    for (const [id, row] of this.rows) if (!ids.includes(id)) this.remove(id, row);
    for (const id of ids) {
      if (!this.rows.has(id)) {
        this.rows.set(id, this.build(id));
        ids.forEach((each) => this.rows.has(each) && this.parent.append(this.rows.get(each).article)); // in order
      }
      this.drawRow(id, this.rows.get(id));
    }
  }

  remove(id, row) {
    row.article.remove();
    this.rows.delete(id);
  }

  build(id) {
    const article = element("article", "server-row");
    article.dataset.server = id;
    const head = article.appendChild(element("div", "row-head"));
    const title = head.appendChild(element("h3"));
    title.append(`Node ${id} `);
    const role = title.appendChild(element("span", "role"));
    const buttons = head.appendChild(element("div", "buttons"));
    const cells = article.appendChild(element("div", "cells"));
    cells.setAttribute("role", "img");
    const numbers = article.appendChild(element("p", "numbers"));
    return { article, role, buttons, cells, numbers, entries: new Map() };
  }

  drawRow(id, row) {
    const condition = this.cluster.condition(id);
    const node = this.cluster.nodes.get(id);
    const role = this.cluster.role(id).replace("_", "-");
    row.article.className = `server-row ${condition}`;
    row.article.dataset.role = condition === "running" ? role : condition;
    row.article.dataset.term = node?.term ?? 0;
    setText(row.role, [
      condition === "running" ? role : condition,
      node?.term ? `term ${node.term}` : "",
      this.cluster.isCutOff(id) ? "partitioned" : "",
    ].filter(Boolean).join(" · "));
    row.role.classList.toggle("leads", condition === "running" && role === "leader");
    paintTerm(row.article, node?.term);
    this.drawCells(id, row, node);
    setText(row.numbers, numbersOf(node, this.cluster.page.self));
    if (this.cluster.demo) this.drawButtons(id, row, condition);
  }

  drawCells(id, row, node) {
    row.cells.style.visibility = node?.last === undefined ? "hidden" : ""; // an unknown log is not an empty one
    const count = Math.max(1, Math.floor((row.cells.clientWidth + 4) / STRIDE));
    // Under load, reports that are a moment apart differ by more entries than fit, and a healthy log would look empty.
    const ownEnd = this.cluster.takesPart(id) && node.last <= this.cluster.last - count / 2;
    const last = Math.max(ownEnd ? node.last : this.cluster.last, count);
    for (const [index, cell] of row.entries) {
      if (index <= last - count || index > last) {
        cell.remove();
        row.entries.delete(index);
      }
    }
    for (let index = last - count + 1; index <= last; index++) {
      let cell = row.entries.get(index);
      if (!cell) {
        cell = element("i", "cell");
        const next = [...row.entries].find(([other]) => other > index);
        row.cells.insertBefore(cell, next ? next[1] : null);
        row.entries.set(index, cell);
        cell.dataset.index = index;
        cell.append(element("b"), element("span"));
        cell.firstChild.textContent = index;
      }
      this.drawCell(id, node, index, cell);
    }
    const words = `Log of node ${id}: ${numbersOf(node, this.cluster.page.self)}`;
    if (row.cells.getAttribute("aria-label") !== words) row.cells.setAttribute("aria-label", words);
  }

  drawCell(id, node, index, cell) {
    const term = this.cluster.termOf(id, index);
    const state = index <= (node?.applied ?? 0) ? "applied"
      : index <= (node?.commit ?? 0) ? "committed"
      : index <= (node?.last ?? 0) ? "in-log" : "missing";
    const label = state === "missing" ? undefined : this.cluster.labels.get(index);
    const isPersons = label && (state !== "in-log");
    cell.className = `cell ${state}${isPersons ? " labelled" : ""}`;
    paintTerm(cell, term);
    setText(cell.lastChild, isPersons ? label.key : "");
    const title = state === "missing" ? "" : `entry ${index}${term ? `, term ${term}` : ""}, ${state.replace("-", " ")}`
      + (isPersons ? `: ${label.key} = ${label.value}` : "");
    if (cell.title !== title) cell.title = title;
  }

  drawButtons(id, row, condition) {
    const wanted = [
      this.cluster.isCutOff(id) ? "heal" : "cut",
      condition === "paused" ? "continue" : "pause",
      condition === "killed" ? "restart" : "kill",
    ];
    wanted.forEach((action, place) => {
      const button = row.buttons.children[place] ?? this.buildButton(row.buttons, id);
      if (button.dataset.do !== action) {
        button.dataset.do = action;
        button.textContent = ACTIONS[action].label;
        button.title = ACTIONS[action].title;
        button.setAttribute("aria-label", `${ACTIONS[action].label} node ${id}`);
      }
      button.disabled = condition === "unknown" || (action === "pause" && condition !== "running");
    });
  }

  buildButton(parent, id) {
    const button = parent.appendChild(element("button"));
    button.type = "button";
    button.addEventListener("click", () => this.order({ do: button.dataset.do, server: id }));
    return button;
  }
}

function numbersOf(node, self) {
  if (!node) return "no status yet";
  if (node.last === undefined) return `node ${self} does not know its log`;
  if (node.applied === undefined) return `${node.last} entries, ${node.lag} behind, according to node ${self}`;
  return `${node.last} entries, ${node.commit} committed, ${node.applied} applied`;
}

function element(name, className = "") {
  const made = document.createElement(name);
  made.className = className;
  return made;
}

function setText(target, text) {
  if (target.textContent !== text) target.textContent = text;
}

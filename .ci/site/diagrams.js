// Draws a page's Mermaid diagrams with the site's own copy of Mermaid. The theme would fetch Mermaid from another host.
if (document.querySelector(".diagram")) {
    const script = document.createElement("script");
    script.src = new URL("mermaid.js", document.currentScript.src);
    script.onload = () => {
        window.mermaid.initialize({ startOnLoad: false, theme: "neutral" });
        window.mermaid.run({ querySelector: ".diagram" });
    };
    document.head.append(script);
}

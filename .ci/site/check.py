"""MkDocs hook that checks the built site. It logs each fault as a warning, which fails a strict build.

MkDocs 1.4 checks neither anchors nor the navigation's completeness. The javadoc tool checks the links of its own pages.
"""

import logging
from functools import cache
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import Files
from mkdocs.structure.nav import Navigation

LOG = logging.getLogger("mkdocs.hooks.check")


class Document(HTMLParser):
    """The anchors of an HTML file, the links that a reader can follow, and the resources that a browser loads."""

    def __init__(self) -> None:
        super().__init__()
        self.anchors: set[str] = set()
        self.links: set[str] = set()
        self.resources: set[str] = set()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        for name, value in attrs:
            if value is None:
                continue
            if name == "id":
                self.anchors.add(value)
            elif name == "href" and tag == "a":
                self.links.add(value)
            elif name in ("href", "src"):
                self.resources.add(value)


@cache
def read(file: Path) -> Document:
    document = Document()
    document.feed(file.read_text("utf-8"))
    return document


def fault_of(link: str, file: Path, site: Path) -> str | None:
    url = urlsplit(link)
    if url.scheme or url.netloc:
        return "is loaded from another host" if link in read(file).resources else None
    target = (file.parent / unquote(url.path)).resolve() if url.path else file
    if target.is_dir():
        target /= "index.html"
    if not target.is_relative_to(site) or not target.is_file():
        return "is not in the site"
    if url.fragment and (target.suffix != ".html" or unquote(url.fragment) not in read(target).anchors):
        return "names an anchor that does not exist"
    return None


def on_nav(nav: Navigation, config: MkDocsConfig, files: Files) -> Navigation:
    listed = {page.file.src_uri for page in nav.pages}
    for file in files.documentation_pages():
        if file.src_uri not in listed and not file.src_uri.startswith("repository/"):
            LOG.warning("%s is missing from the nav in mkdocs.yml", file.src_uri)
    return nav


def on_post_build(config: MkDocsConfig) -> None:
    site = Path(config.site_dir).resolve()
    for file in sorted(site.rglob("*.html")):
        # The error page can be shown at any address, so its links are absolute.
        if file == site / "404.html" or file.is_relative_to(site / "apidocs"):
            continue
        for link in sorted(read(file).links | read(file).resources):
            if fault := fault_of(link, file, site):
                LOG.warning("%s: %s %s", file.relative_to(site), link, fault)

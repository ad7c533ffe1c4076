"""MkDocs hook that adds to the site whatever the manual links to outside docs/.

The pages use relative links, which work in a checkout. The site has no public repository to link to, so it carries
the targets itself: a Markdown file becomes a page, and a source file or a folder becomes a plain view. A link to a
public type leads to its Javadoc, except on the pages for contributors.
"""

import html
import logging
import posixpath
import re
import shutil
import subprocess
from pathlib import Path
from typing import Callable

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.structure.files import File, Files
from mkdocs.structure.pages import Page

LOG = logging.getLogger("mkdocs.hooks.repository")
ROOT = Path(__file__).resolve().parents[2]
STAGE = ROOT / "target/site-files"
JAVADOC = ROOT / "target/apidocs"
OVERVIEW = "docs/javadoc-overview.html"
USER_PAGES = ("docs/index.md", "docs/start/", "docs/guides/", "docs/operating/", "docs/reference/")
ASSETS = {
    "assets/site.css": ".ci/site/site.css",
    "assets/diagrams.js": ".ci/site/diagrams.js",
    "assets/mermaid.js": ".ci/site/node_modules/@mermaid-js/tiny/dist/mermaid.tiny.js",
    "assets/mermaid-licence.txt": ".ci/site/node_modules/@mermaid-js/tiny/LICENSE",
}

# The first two alternatives consume code, in which nothing is a link.
LINK = re.compile(r"^ *```.*?^ *```|`[^`\n]*`|\]\((?![a-z]+:)(?P<path>[^)#\s]+)", re.MULTILINE | re.DOTALL)

VIEW = """<!DOCTYPE html>
<html lang="en">
<head>
<meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">
<title>{path} - Balsa</title><link rel="stylesheet" href="{root}assets/site.css">
</head>
<body class="source"><header><a href="{root}index.html">Balsa</a> / {path}</header><pre>{body}</pre></body>
</html>
"""


def rewrite_links(markdown: str, replace: Callable[[str], str]) -> str:
    return LINK.sub(lambda match: "](" + replace(match["path"]) if match["path"] else match[0], markdown)


def resolve(page: str, link: str) -> str:
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link))


def javadoc_of(path: str) -> str | None:
    _, found, name = path.partition("/src/main/java/")
    page = name.removesuffix(".java") + ".html"
    return "apidocs/" + page if found and name.endswith(".java") and (JAVADOC / page).is_file() else None


def stage(location: str, content: bytes) -> None:
    (STAGE / location).parent.mkdir(parents=True, exist_ok=True)
    (STAGE / location).write_bytes(content)


def stage_view(location: str, path: str, body: str) -> None:
    stage(location, VIEW.format(path=html.escape(path), root="../" * location.count("/"), body=body).encode())


class Repository:
    """Stages each linked file once. A *path* is relative to the repository, and a *location* to the site."""

    def __init__(self) -> None:
        # Ignored files are absent from a fresh checkout, and must not be published.
        command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
        listed = subprocess.check_output(command, cwd=ROOT, text=True).split("\0")
        self.paths = {path for path in listed if (ROOT / path).is_file()}
        self.locations: dict[str, str] = {}
        self.pages: dict[str, str] = {}

    def add_page(self, path: str, location: str) -> None:
        """Stages the targets of a page's links, and keeps its text with links to their locations."""

        def relocate(link: str) -> str:
            target = self.locate(resolve(path, link), path)
            return posixpath.relpath(target, posixpath.dirname(location) or ".")

        self.pages[location] = rewrite_links((ROOT / path).read_text("utf-8"), relocate)

    def locate(self, path: str, referrer: str) -> str:
        javadoc = javadoc_of(path) if referrer.startswith(USER_PAGES) else None
        if javadoc or path == OVERVIEW:
            return self.add_javadoc(javadoc or "apidocs/index.html")
        if path.startswith("docs/") and path in self.paths:
            return path.removeprefix("docs/")
        if path not in self.locations:
            self.add(path, referrer)
        return self.locations[path]

    def add_javadoc(self, location: str) -> str:
        stage(location, (JAVADOC / location.removeprefix("apidocs/")).read_bytes())
        return location

    def add(self, path: str, referrer: str) -> None:
        # Web servers often hide names that start with a dot.
        location = "repository/" + re.sub(r"(^|/)\.", r"\1_", path)
        if path not in self.paths:
            self.locations[path] = location + ".html"
            self.add_folder(path, referrer)
            return
        content = (ROOT / path).read_bytes()
        if path.endswith(".md"):
            self.locations[path] = location
            stage(location, content)
            self.add_page(path, location)
        elif b"\0" in content or path.endswith(".svg"):
            self.locations[path] = location
            stage(location, content)
        else:
            self.locations[path] = location + ".html"
            stage_view(location + ".html", path, html.escape(content.decode("utf-8", "replace")))

    def add_folder(self, folder: str, referrer: str) -> None:
        location = self.locations[folder]
        children = sorted(path for path in self.paths if path.startswith(folder + "/"))
        if not children:
            LOG.warning("%s links to %s, which is not in the repository", referrer, folder)
        lines = []
        for child in children:
            target = re.sub(r"\.md$", ".html", re.sub(r"/README\.md$", "/index.md", self.locate(child, folder)))
            link = html.escape(posixpath.relpath(target, posixpath.dirname(location)))
            lines.append(f'<a href="{link}">{html.escape(child.removeprefix(folder + "/"))}</a>')
        stage_view(location, folder, "\n".join(lines))


PAGES: dict[str, str] = {}


def on_files(files: Files, config: MkDocsConfig) -> Files:
    shutil.rmtree(STAGE, ignore_errors=True)
    for location, path in ASSETS.items():
        stage(location, (ROOT / path).read_bytes())
    repository = Repository()
    for page in files.documentation_pages():
        repository.add_page("docs/" + page.src_uri, page.src_uri)
    PAGES.update(repository.pages)
    files.remove(files.get_file_from_path(OVERVIEW.removeprefix("docs/")))
    for file in sorted(STAGE.rglob("*")):
        if file.is_file():
            files.append(File(file.relative_to(STAGE).as_posix(), str(STAGE), config.site_dir, use_directory_urls=False))
    return files


def on_page_markdown(markdown: str, page: Page, config: MkDocsConfig, files: Files) -> str:
    return PAGES[page.file.src_uri]


def on_post_build(config: MkDocsConfig) -> None:
    shutil.copytree(JAVADOC, Path(config.site_dir, "apidocs"), dirs_exist_ok=True)

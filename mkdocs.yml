# Build the site with scripts/site, which also provides the Javadoc and Mermaid.
site_name: Balsa
site_description: An embeddable Raft consensus library for Java
site_dir: target/site
use_directory_urls: false
strict: true

theme:
  name: material
  font: false # the theme would load fonts from another host
  features: [navigation.tabs, search.highlight]
extra_css: [assets/site.css]
extra_javascript: [assets/diagrams.js]

hooks: [.ci/site/repository.py, .ci/site/check.py]

markdown_extensions:
  - sane_lists
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: diagram
          format: !!python/name:pymdownx.superfences.fence_div_format
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # the anchors of GitHub

nav:
  - Read in order:
      - Overview: index.md
      - README: repository/README.md
      - start/tutorial.md
      - guides/state-machine.md
      - guides/tables.md
      - operating/deployment.md
      - operating/application.md
  - Guides:
      - guides/indexes.md
      - guides/codecs.md
      - guides/time-and-watches.md
      - guides/databases.md
      - guides/server.md
      - guides/remote.md
      - guides/spring-boot.md
      - guides/sharding.md
      - guides/coordination.md
      - guides/simulation.md
      - guides/extending.md
      - Examples: repository/raft-examples/README.md
  - Operating:
      - operating/transport.md
      - operating/bootstrap.md
      - Security: repository/SECURITY.md
      - operating/membership.md
      - operating/witness.md
      - operating/upgrades.md
      - Changelog: repository/CHANGELOG.md
      - operating/observability.md
      - operating/overload.md
      - operating/backup.md
      - operating/recovery.md
  - Reference:
      - reference/limits.md
      - reference/configuration.md
      - reference/cli.md
      - operating/troubleshooting.md
      - reference/metrics.md
      - reference/state-rules.md
      - reference/performance.md
      - Benchmark results: repository/benchmarks/RESULTS.md
      - Javadoc: apidocs/index.html
      - reference/glossary.md
  - Internals:
      - internals/architecture.md
      - Contributing: repository/CONTRIBUTING.md
      - internals/pacing.md
      - internals/lost-disks.md
      - internals/verification.md
      - internals/simulator.md
      - internals/invariants.md
      - internals/storage-format.md
      - internals/storage-shared.md
      - internals/peer-messages.md
      - internals/client-protocol.md
      - Design decisions:
          - Index: adr/README.md
          - adr/core.md
          - adr/api.md
          - adr/runtime.md
          - adr/elections.md
          - adr/membership.md
          - adr/bootstrap.md
          - adr/witnesses.md
          - adr/self-managed.md
          - adr/histories-and-levels.md
          - adr/divergence.md
          - adr/log-storage.md
          - adr/disk-faults.md
          - adr/snapshots-and-backups.md
          - adr/transport.md
          - adr/hosts.md
          - adr/remote-clients.md
          - adr/time-and-watches.md
          - adr/coordination.md
          - adr/databases.md
          - adr/sqlite.md
          - adr/json-codec.md
          - adr/tables.md
          - adr/spring-and-kvstore.md
          - adr/testing.md

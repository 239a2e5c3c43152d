# Publishes the tour and the javadoc. CONTRIBUTING.md says how to enable it.
name: Pages

on:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

concurrency: pages

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    # Debian has Chromium as an ordinary package.
    container: debian:bookworm
    steps:
      - run: apt-get update -q && apt-get install -q -y --no-install-recommends ca-certificates curl git libatomic1 chromium
      - uses: actions/checkout@v4
      - uses: ./.github/actions/tools
      - run: examples/dashboard/build-site
        env:
          REPOSITORY_URL: ${{ github.server_url }}/${{ github.repository }}/blob/main/
      - uses: actions/upload-pages-artifact@v3
        with:
          path: examples/dashboard/target/site

  deploy:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - id: deployment
        uses: actions/deploy-pages@v4

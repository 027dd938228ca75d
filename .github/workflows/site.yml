name: Publish the manual

# Only by hand. In the repository's settings, the source of Pages must be "GitHub Actions".
on: workflow_dispatch

permissions:
  contents: read

concurrency:
  group: site

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: ./.github/actions/in-container
        with:
          run: .ci/site
      - uses: actions/upload-pages-artifact@v4
        with:
          path: target/container/target/site

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@v4

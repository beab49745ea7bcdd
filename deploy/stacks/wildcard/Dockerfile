FROM debian:12-slim
RUN apt-get update \
 && apt-get install --yes --no-install-recommends ca-certificates curl jq lego \
 && rm -rf /var/lib/apt/lists/*

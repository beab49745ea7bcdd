FROM debian:13-slim
# The volumes belong to these ids, so they must not depend on the order in which apt installs.
ARG POSTGRES_UID=101
ARG POSTGRES_GID=103
RUN groupadd --gid "$POSTGRES_GID" postgres \
 && useradd --system --uid "$POSTGRES_UID" --gid postgres --home-dir /var/lib/postgresql --shell /bin/bash postgres \
 && mkdir -p /etc/postgresql-common/createcluster.d \
 && echo 'create_main_cluster = false' >/etc/postgresql-common/createcluster.d/none.conf \
 && apt-get update \
 && DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends \
      ca-certificates curl etcd-client etcd-server patroni pgbackrest postgresql-17 python3-etcd tzdata-legacy \
 && rm -rf /var/lib/apt/lists/* /etc/pgbackrest.conf \
 && install -d -o postgres -g postgres /data /run/postgresql
COPY *.sh *.py *.awk /usr/local/lib/postgres-ha/
RUN cd /usr/local/lib/postgres-ha && chmod 755 ./* \
 && for name in archive database dump member; do ln -s "$PWD/$name.sh" "/usr/local/bin/$name"; done
ENV PATH=/usr/lib/postgresql/17/bin:/usr/local/lib/postgres-ha:$PATH LANG=C.UTF-8
USER postgres

# Built from the root of the checkout: docker build -f ops/docker/Dockerfile -t althing .
FROM maven:3.9-eclipse-temurin-25 AS build
WORKDIR /source
COPY . .
RUN mvn -q -B -Dmaven.test.skip -DskipTests -Danalysis.skip -pl programs/server -am package \
 && java build/src/main/java/io/althing/build/NativeLibraries.java "linux-$(uname -m)" programs/server/target/althing

FROM eclipse-temurin:25-jre
RUN groupadd --system --gid 10001 althing \
 && useradd --system --uid 10001 --gid althing --home-dir /var/lib/althing --shell /usr/sbin/nologin althing \
 && install -d -o althing -g althing -m 0700 /var/lib/althing /var/backups/althing
COPY --from=build /source/programs/server/target/althing /opt/althing
# The ahead-of-time cache halves the time of a start. It fits only the JVM that makes it.
RUN java @/opt/althing/jvm.options -Xmx1g -XX:AOTCacheOutput=/opt/althing/althing.aot -jar /opt/althing/althing.jar train
COPY --chmod=0755 ops/docker/healthcheck /opt/althing/healthcheck
COPY --chmod=0755 ops/docker/ctl /usr/local/bin/ctl
# Health checks and metrics without TLS, for this container only. Flags or the environment set everything else.
ENV ETCD_DATA_DIR=/var/lib/althing/data \
    ETCD_LISTEN_METRICS_URLS=http://127.0.0.1:2381 \
    MALLOC_ARENA_MAX=2
USER 10001:10001
VOLUME /var/lib/althing
# Clients of etcd and the native API; other members.
EXPOSE 2379 2380
# The other protocols, if --protocols and their addresses are given.
# generated: image-ports
EXPOSE 8080 8500 8600 8600/udp 6443 8848 9848 6379 8081 9876 8091 2181
# end
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["/opt/althing/healthcheck", "livez"]
# A container that restarts may get another address, so the JVM must not remember names for its usual 30 s.
ENTRYPOINT ["java", "@/opt/althing/jvm.options", "-XX:AOTCache=/opt/althing/althing.aot", "-XX:MaxRAMPercentage=50", "-Dsun.net.inetaddr.ttl=2", "-Dsun.net.inetaddr.negative.ttl=1", "-jar", "/opt/althing/althing.jar"]
CMD ["serve"]

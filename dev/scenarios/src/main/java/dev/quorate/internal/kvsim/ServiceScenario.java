package dev.quorate.internal.kvsim;

import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.Disaster;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.services.NumberLists;
import dev.quorate.internal.kvsim.services.RecoveredService;
import dev.quorate.internal.kvsim.services.ServiceBackups;
import dev.quorate.internal.kvsim.services.SimService;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;

/// The scenarios that run the operations of the store on a service, with or without `MovableState`.
/// Clients write while vShards move and backups are taken.
///
/// Each backup must be a consistent cut of data and catalog, and views that a crashed backup has
/// left must be closed. The recovery runs with and without the application's classes.
public enum ServiceScenario implements CountingScenario {
    /// The last backup is restored, under faults.
    SERVICE_RESTORE,
    /// A majority is lost, and `quorate recover` continues with survivors that lag.
    SERVICE_RECOVER;

    private static final int SECONDS = 2;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        SimService service = new SimService(cluster);
        StoreScenario sizes =
                this == SERVICE_RECOVER ? StoreScenario.STORE_RECOVER : StoreScenario.STORE_CALM;
        cluster.create(
                service,
                sizes.config(service.random),
                StoreDraws.drawFaults(service.random),
                SECONDS,
                cluster.drawBuild());
        return service.play("the service", () -> run(service));
    }

    private void run(SimService service) {
        SimCluster cluster = service.cluster;
        ServiceBackups backups = new ServiceBackups(service);
        settle(service);
        service.repeat(Duration.ofMillis(20), service::write);
        service.repeat(Duration.ofMillis(40), service::changeCatalog);
        service.repeat(Duration.ofMillis(400), () -> service.operate(backups::take));
        if (service.isMovable) {
            service.repeat(Duration.ofMillis(250), new MoveOperator(service)::act);
        }
        cluster.storm(0.5);
        if (this == SERVICE_RESTORE) {
            settle(service);
            backups.restore();
            cluster.requireViewsToEnd();
            return;
        }
        Disaster disaster = new Disaster(service);
        disaster.fallBehind();
        cluster.simulation().run(Duration.ofMillis(service.random.nextInt(800)));
        if (disaster.strike(new RecoveredService(service))) {
            service.repeat(Duration.ofMillis(20), service::write);
            cluster.simulation().run(Duration.ofMillis(300));
            settle(service);
        }
    }

    /// Ends faults and load; then every replica has all acknowledged writes.
    private static void settle(SimService service) {
        ClusterRest rest = new ClusterRest(service);
        service.stop();
        service.cluster.simulation().heal();
        rest.await();
        for (VShardId vshard : StoreDraws.VSHARDS) {
            rest.owners(vshard)
                    .forEach(replica ->
                            service.requireWrites(
                                    "a replica",
                                    vshard,
                                    NumberLists.read(replica, vshard),
                                    _ -> true));
        }
    }
}

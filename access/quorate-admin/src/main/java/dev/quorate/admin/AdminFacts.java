package dev.quorate.admin;

import dev.quorate.internal.admin.BuildVersion;
import dev.quorate.internal.admin.ClientListener;
import dev.quorate.internal.admin.metrics.DiskUsage;
import dev.quorate.internal.admin.metrics.ResourceUsage;
import dev.quorate.internal.backups.jobs.ArchiveProgress;
import dev.quorate.internal.backups.jobs.BackupJobs;
import dev.quorate.internal.backups.jobs.BackupProgress;
import dev.quorate.internal.node.health.HostFacts;
import java.nio.file.Path;
import java.util.List;

/// What the admin interface adds to the health report of its node.
record AdminFacts(Path directory, BackupJobs backups, ClientListener clients, ResourceUsage usage)
        implements HostFacts.Source {
    @Override
    public HostFacts facts() {
        return new HostFacts(
                BuildVersion.current(),
                DiskUsage.freeBytes(directory),
                clients.stalledMillis(),
                clients.certificates(),
                clients.security(),
                jobs(),
                usage.resources(directory));
    }

    @Override
    public List<String> troubles() {
        return clients.troubles();
    }

    @Override
    public HostFacts.Jobs jobs() {
        usage.sample(); // this is the only call that comes each second
        BackupProgress last = backups.progress();
        ArchiveProgress archive = last.archive();
        return new HostFacts.Jobs(
                last.kind().equals("backup") && last.state().equals("failed")
                        ? last.sentence()
                        : "",
                last.kind().equals("restore") && last.isRunning(),
                archive.isOn(),
                (long) archive.lagSeconds(),
                archive.problem(),
                backups.missingSchedule());
    }
}

package dev.quorate.admin;

import dev.quorate.admin.backup.ArchiveProgress;
import dev.quorate.admin.backup.BackupJobs;
import dev.quorate.admin.backup.BackupProgress;
import dev.quorate.admin.metrics.DiskUsage;
import dev.quorate.admin.metrics.ResourceUsage;
import dev.quorate.node.health.HostFacts;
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

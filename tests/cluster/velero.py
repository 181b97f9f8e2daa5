"""The images of Velero, from the programs that the lab has built. Their paths and users are those of the official ones."""

from __future__ import annotations

from pathlib import Path

from lab import layers, platform, versions
from lab.archive import Image, docker_archive

USERS = "root:x:0:0::/root:/bin/false\ncnb:x:1002:1000::/tmp:/bin/false\n"


def write_images(programs: Path, folder: Path) -> list[Path]:
    """Write the images of the server and of its plugin for S3, and return their archives."""
    architecture = platform.architecture()
    server = Image(
        f"docker.io/velero/velero:v{versions.DEFAULT['velero']}",
        "velero",
        architecture,
        user="cnb",
        scripts={"etc/passwd": USERS},
    )
    plugin = Image(
        f"docker.io/velero/velero-plugin-for-aws:v{versions.VELERO_PLUGIN}",
        "plugins/velero-plugin-for-aws",
        architecture,
        entrypoint=("/cp-plugin", "/plugins/velero-plugin-for-aws", "/target/velero-plugin-for-aws"),
    )
    archives = []
    for image, helper in ((server, "velero-restore-helper"), (plugin, "cp-plugin")):
        program = programs / Path(image.program).name
        layer, archive = folder / f"{helper}.tar", folder / f"{program.name}.tar"
        layers.write_files(layer, {helper: programs / helper})
        archive.write_bytes(docker_archive(image, program.read_bytes(), base=[layer.read_bytes()]))
        archives.append(archive)
    return archives

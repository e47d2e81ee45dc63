package main

import (
	"bytes"
	"crypto/md5"
	"crypto/sha256"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
)

// debianPackage is an ar archive as deb(5) describes it.
func (b *build) debianPackage() ([]byte, error) {
	units, unitsErr := readFiles("deploy", 0o644, "*.service")
	config, configErr := os.ReadFile("deploy/association.yaml")
	control, controlErr := os.ReadFile("deploy/debian/control")
	scripts, scriptsErr := readFiles("deploy/debian", 0o755, "postinst", "prerm", "postrm")
	if err := errors.Join(unitsErr, configErr, controlErr, scriptsErr); err != nil {
		return nil, err
	}
	// What stands before [Unit] explains an installation by hand.
	for i, unit := range units {
		units[i].data = bytes.ReplaceAll(unit.data[bytes.Index(unit.data, []byte("[Unit]")):], []byte("/usr/local/bin/"), []byte("/usr/bin/"))
	}
	files := slices.Concat(under("usr/bin", b.programs), under("usr/share/doc/"+product, b.manuals), under("usr/lib/systemd/system", units), []file{
		{name: "usr/share/applications/custody.desktop", mode: 0o644, data: []byte(desktopEntry)},
		{name: "usr/share/" + product + "/custodyd.yaml", mode: 0o644, data: config},
	})
	var sums []byte
	size := 0
	for _, f := range files {
		sums = fmt.Appendf(sums, "%x  %s\n", md5.Sum(f.data), f.name)
		size += len(f.data)
	}
	control = fmt.Appendf(control, "Version: %s\nArchitecture: %s\nInstalled-Size: %d\n", debianVersion(b.version), b.arch, size>>10)
	scripts = append(scripts, file{name: "control", mode: 0o644, data: control}, file{name: "md5sums", mode: 0o644, data: sums})

	archive := []byte("!<arch>\n")
	for _, member := range []file{
		{name: "debian-binary", data: []byte("2.0\n")},
		{name: "control.tar.gz", data: gzipped(b.tar(under(".", scripts)))},
		{name: "data.tar.gz", data: gzipped(b.tar(under(".", files)))},
	} {
		archive = fmt.Appendf(archive, "%-16s%-12d0     0     100644  %-10d`\n%s", member.name, b.time.Unix(), len(member.data), member.data)
		if len(archive)%2 == 1 {
			archive = append(archive, '\n')
		}
	}
	return archive, nil
}

// debianVersion sorts as the semantic version does: a tilde comes before the release.
func debianVersion(version string) string {
	return strings.ReplaceAll(strings.Replace(version[1:], "-", "~", 1), "-", ".")
}

const (
	// imageUser is the customary id of an image's user who is not root.
	imageUser = 65532
	mediaType = "application/vnd.oci.image."
)

// image is an OCI image layout as a tar file, with the manifest.json that older Dockers want.
func (b *build) image() []byte {
	var files []file
	blob := func(kind string, data []byte) object {
		files = append(files, file{name: "blobs/" + strings.Replace(digest(data), ":", "/", 1), mode: 0o644, data: data})
		return object{"mediaType": mediaType + kind, "digest": digest(data), "size": len(data)}
	}
	root := b.tar(slices.Concat(under("usr/bin", b.programs), under("usr/share/doc/"+product, b.manuals), []file{
		{name: "etc/custodyd/", mode: 0o755},
		{name: "tmp/", mode: 0o1777},
		{name: "var/lib/custodyd/", mode: 0o700, owner: imageUser},
	}))
	layer := blob("layer.v1.tar+gzip", gzipped(root))
	config := blob("config.v1+json", jsonOf(b.imageConfig(digest(root))))
	name := "localhost/" + product + ":" + b.version[1:]
	docker := []object{{"Layers": []string{files[0].name}, "Config": files[1].name, "RepoTags": []string{name}}}
	manifest := blob("manifest.v1+json", jsonOf(object{
		"schemaVersion": 2, "mediaType": mediaType + "manifest.v1+json", "config": config, "layers": []object{layer},
	}))
	manifest["platform"] = object{"os": b.os, "architecture": b.arch}
	manifest["annotations"] = object{"org.opencontainers.image.ref.name": b.version[1:], "io.containerd.image.name": name}
	index := object{"schemaVersion": 2, "mediaType": mediaType + "index.v1+json", "manifests": []object{manifest}}
	return b.tar(append(files,
		file{name: "oci-layout", mode: 0o644, data: jsonOf(object{"imageLayoutVersion": "1.0.0"})},
		file{name: "index.json", mode: 0o644, data: jsonOf(index)},
		file{name: "manifest.json", mode: 0o644, data: jsonOf(docker)},
	))
}

func (b *build) imageConfig(layer string) object {
	return object{
		"created": b.time, "os": b.os, "architecture": b.arch,
		"rootfs": object{"type": "layers", "diff_ids": []string{layer}},
		"config": object{
			"User":         fmt.Sprintf("%d:%[1]d", imageUser),
			"Env":          []string{"PATH=/usr/bin", "HOME=/var/lib/custodyd"},
			"WorkingDir":   "/var/lib/custodyd",
			"Entrypoint":   []string{"/usr/bin/custodyd"},
			"Cmd":          []string{"run", "--config", "/etc/custodyd/custodyd.yaml"},
			"ExposedPorts": object{"7401/tcp": object{}, "7402/tcp": object{}},
			"Labels": object{
				"org.opencontainers.image.version":  b.version,
				"org.opencontainers.image.revision": b.commit,
				"org.opencontainers.image.licenses": "Apache-2.0",
			},
		},
	}
}

func digest(data []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(data)) }

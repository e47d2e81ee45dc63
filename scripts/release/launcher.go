package main

// desktopEntry is for the applications menu on Linux. Its terminal keeps an error readable.
const desktopEntry = `[Desktop Entry]
Type=Application
Name=Custody Ledger
Comment=Open your shop's page
Exec=custody open --launch
TryExec=custody
Icon=accessories-dictionary
Terminal=true
Categories=Office;
`

const launchScript = `#!/bin/sh
exec "$(dirname "$0")/custody" open --launch
`

// launchBatch may be started inside the ZIP file, where Windows extracts it alone.
const launchBatch = `@if not exist "%~dp0custody.exe" (echo Extract all files from the ZIP file first. & pause & exit /b 1)` + "\r\n" +
	`@"%~dp0custody.exe" open --launch` + "\r\n"

// launchers returns what a shop double-clicks in the archive for a system.
func launchers(system string) []file {
	switch system {
	case "windows":
		return []file{{name: "Open my shop.cmd", mode: 0o755, data: []byte(launchBatch)}}
	case "darwin":
		return []file{{name: "Open my shop.command", mode: 0o755, data: []byte(launchScript)}}
	}
	return []file{
		{name: "Open my shop.sh", mode: 0o755, data: []byte(launchScript)},
		{name: "custody.desktop", mode: 0o755, data: []byte(desktopEntry)},
	}
}

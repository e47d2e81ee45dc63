package trade

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/cli"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/mail"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/shipping"
)

func shipmentPrint(a *cli.App) *cobra.Command {
	var packingList bool
	cmd := shipmentFileCommand(a, ".html", nil, func(s *shop.Service, w io.Writer, sh *shipping.Shipment) (string, error) {
		what := sh.Title()
		if packingList {
			what = "the packing list of " + what
		}
		warnings, err := s.Papers.PrintShipment(a.Context(), w, sh.ID, packingList)
		for _, warning := range warnings {
			a.Warn(errors.New(warning.Message))
		}
		return what, err
	})
	cmd.Use = "print SHIPMENT"
	cmd.Short = "Write a shipment's invoice, memo or packing list, to print from a browser"
	cmd.Flags().BoolVar(&packingList, "packing-list", false, "leave out the prices")
	return cmd
}

func shipmentExport(a *cli.App) *cobra.Command {
	sent := func(sh *shipping.Shipment) bool { return !sh.Incoming }
	cmd := shipmentFileCommand(a, mail.FileSuffix, sent, func(s *shop.Service, w io.Writer, sh *shipping.Shipment) (string, error) {
		return sh.Title(), s.ShipmentMail.ExportShipment(a.Context(), w, sh.ID)
	})
	cmd.Use = "export SHIPMENT"
	cmd.Short = "Write a shipment's prices and documents as a file that only its receiver can open"
	cmd.Long = `Write the prices, photos and documents of a shipment that you sent as one encrypted file.
Send it by e-mail if the receiver's mailbox is full or switched off. The receiver takes it
in with 'custody shipment import'.`
	return cmd
}

// shipmentWriter writes a file about a shipment, and says what it wrote.
type shipmentWriter func(*shop.Service, io.Writer, *shipping.Shipment) (string, error)

func shipmentFileCommand(a *cli.App, suffix string, prefer func(*shipping.Shipment) bool, write shipmentWriter) *cobra.Command {
	var path string
	cmd := &cobra.Command{RunE: cli.With(a.SyncedShop, func(_ *cobra.Command, s *shop.Service, args []string) error {
		sh, err := s.Shipments.FindShipment(args[0], prefer)
		if err != nil {
			return err
		}
		path = cmp.Or(path, fmt.Sprintf("shipment-%.8s%s", sh.ID, suffix)) // its number is another's text
		if err := cli.MustBeNew(path); err != nil {
			return err
		}
		file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return err
		}
		what, err := write(s, file, sh)
		if err := errors.Join(err, file.Close()); err != nil {
			return errors.Join(err, os.Remove(path))
		}
		return a.Print(shipmentDone{Done: "Wrote " + what + " to " + path + ".", File: path})
	})}
	cmd.Flags().StringVar(&path, "out", "", "`file` to write; it must not exist yet; default: shipment-ID"+suffix)
	return cmd
}

func shipmentImport(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "import FILE",
		Short: "Take in the prices and documents of a shipment that came as a file",
		RunE: cli.With(a.OwnShop, func(cmd *cobra.Command, s *shop.Service, args []string) error {
			file, err := os.Open(args[0])
			if err != nil {
				return err
			}
			defer file.Close()
			info, err := file.Stat()
			if err != nil {
				return err
			}
			sh, err := s.ShipmentSync.ImportShipment(cmd.Context(), file, info.Size())
			if err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			return a.Print(shipmentView{Shipment: sh})
		}),
	}
}

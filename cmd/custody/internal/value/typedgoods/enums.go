package typedgoods

import custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"

const (
	pearl = custodyv1.Material_MATERIAL_PEARL

	single = custodyv1.Form_FORM_SINGLE
	parcel = custodyv1.Form_FORM_COUNTED_PARCEL
)

const (
	diamond  = custodyv1.Material_MATERIAL_DIAMOND
	gem      = custodyv1.Material_MATERIAL_GEM
	natural  = custodyv1.Nature_NATURE_NATURAL
	labGrown = custodyv1.Nature_NATURE_LAB_GROWN
)

const (
	polished = custodyv1.Stage_STAGE_POLISHED
)
